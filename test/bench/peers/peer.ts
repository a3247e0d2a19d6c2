import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type { Child } from '../../interop/child.ts';
import type { Stage } from '../../interop/stage.ts';
import { DISK } from '../start-program.ts';

/** A system that teams use from Node, with its members on this machine. */
export interface Peer {
  readonly name: string;
  /** What a member has on its disk when it acknowledges a write, in words for the table. */
  readonly syncs: string;
  /** After which time a dead leader is noticed, in words for the table. */
  readonly timeout: string;
  /** The program of a member, if it is not ours. */
  readonly program?: string;
  /** @param count the number of members, 3 by default; only some can have another */
  readonly start: (stage: Stage, program: string, count?: number) => Promise<PeerCluster>;
}

export interface PeerCluster {
  readonly members: readonly Child[];
  /** How many writes the client sends together and waits for together, if that is what it is meant for; 1 by default. */
  readonly batch?: number;
  /** Resolves when `count` writes of 32 bytes are committed. */
  write(count: number): Promise<unknown>;
  /** The processes that do the work, if they are not those of the members. */
  pids?(): number[];
  /** Missing if nothing replaces a dead leader. */
  leader?(): Promise<Child>;
  /** Closes the client. The members are killed later. */
  close(): Promise<unknown>;
}

/** The value that is written: 32 bytes. */
export const VALUE = 'x'.repeat(32);

/**
 * Loads a client library from the registry that npm is set up for. It is installed beside the results, because nothing
 * else in the project needs it.
 */
export function loadClient(name: string, version: string): unknown {
  const folder = join(DISK, 'clients', name);
  const need = createRequire(join(folder, 'index.js'));
  if (!existsSync(join(folder, 'node_modules', name))) {
    mkdirSync(folder, { recursive: true });
    const args = ['install', '--prefix', folder, '--no-save', '--ignore-scripts', '--no-audit', '--no-fund'];
    const result = spawnSync('npm', [...args, `${name}@${version}`], { encoding: 'utf8' });
    if (result.status !== 0) {
      throw new Error(`npm could not install ${name}@${version}:\n${result.stderr}`);
    }
  }
  return need(name);
}

/** Tries until there is a result. @throws Error with the last failure after 30 s */
export async function until<T>(what: string, attempt: () => Promise<T | undefined>): Promise<T> {
  const deadline = Date.now() + 30_000;
  let failure: unknown;
  while (Date.now() < deadline) {
    try {
      const result = await attempt();
      if (result !== undefined) {
        return result;
      }
    } catch (error) {
      failure = error;
    }
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  throw new Error(`${what} did not happen in 30 s`, { cause: failure });
}
