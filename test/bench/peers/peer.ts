import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync } from 'node:fs';
import { createRequire } from 'node:module';
import { homedir } from 'node:os';
import { join } from 'node:path';
import type { Child } from '../../interop/child.ts';
import type { Stage } from '../../interop/stage.ts';
import type { Transfer } from './workload.ts';

/** A system that teams use from Node, with three members on this machine. */
export interface Peer<Cluster extends PeerCluster = PeerCluster> {
  readonly name: string;
  /** Whether two members have synced a transfer to disk when it is acknowledged. */
  readonly isSynced: boolean;
  /** The number of transfers in flight for measuring throughput. More only add lock waits or conflicts. */
  readonly window: number;
  /** The program of a member, if it is not ours. */
  readonly program?: string;
  /** Resolves when all accounts have their opening balance. */
  readonly start: (stage: Stage, program: string) => Promise<Cluster>;
}

/** Running servers, and a client in this process. */
export interface Servers {
  readonly members: readonly Child[];
  /** The processes that do the work, if they are not those of the members. */
  pids?(): number[];
  /** The bytes that the leader has written to its log. */
  logBytes?(): Promise<number>;
  /** Closes the client. The members are killed later. */
  close(): Promise<unknown>;
}

export interface PeerCluster extends Servers {
  /** Resolves when the transfer is committed. */
  transfer(transfer: Transfer): Promise<unknown>;
  /** The balances of all accounts, in order. */
  balances(): Promise<readonly number[]>;
  /** Missing if there is no single leader, or nothing replaces it. */
  leader?(): Promise<Child>;
}

/** Uses the balance of account 0 as a counter. */
export interface CounterCluster extends PeerCluster {
  /** Resolves with the new value when that is committed. */
  increment(): Promise<number>;
  /** Reads from the primary, which asks no replica. */
  count(): Promise<number>;
}

export interface ReadableCluster extends PeerCluster {
  /** A linearizable read. */
  balance(account: number): Promise<number>;
}

/**
 * Loads a client library from the registry that npm is set up for. It is installed in the user's cache, because nothing
 * else in the project needs it.
 */
export function loadClient(name: string, version: string): unknown {
  const folder = join(homedir(), '.cache', 'aeron-ts-bench', `${name}@${version}`);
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
