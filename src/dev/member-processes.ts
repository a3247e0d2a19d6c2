import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { type ListenAddress, messageOf } from '../agrona/internal.ts';
import type { ServeOptions } from '../kit/mod.ts';
import { AeronError } from '../platform/mod.ts';
import { nativePlatform, threadFile } from '../platform/native/internal.ts';
import { wasKilled } from '../platform/traits/mod.ts';

/** Long enough for the others to elect a new leader first. */
const RESTART_DELAY_MS = 2000;
/** A handler in an endless loop prevents a graceful stop. */
const STOP_TIMEOUT_MS = 5000;

export type MemberStart = Pick<ServeOptions, 'member' | 'members' | 'dir' | 'credentials'> & {
  readonly release: string;
  /** Where member 0 listens for a debugger, and the folder of the sources. */
  readonly inspect?: { readonly address: ListenAddress; readonly root: string } | undefined;
};

export type MemberMessage =
  | { readonly kind: 'started'; readonly aeronDirectoryName: string }
  | { readonly kind: 'log' | 'line' | 'failed'; readonly text: string };

export type MemberEvent =
  | { readonly kind: 'killed' | 'restarted'; readonly member: number }
  | { readonly kind: 'log' | 'line' | 'output' | 'crashed'; readonly member: number; readonly text: string };

/** Runs each member in a child process, and restarts those that are killed. */
export class MemberProcesses {
  readonly #options: Omit<MemberStart, 'member'>;
  readonly #report: (event: MemberEvent) => void;
  readonly #running = new Map<number, ChildProcess>();
  #isStopped = false;

  constructor(options: Omit<MemberStart, 'member'>, report: (event: MemberEvent) => void) {
    this.#options = options;
    this.#report = (event) => this.#isStopped || report(event);
  }

  /** @throws AeronError CONFIGURATION with the error of a member */
  async start(): Promise<void> {
    await Promise.all(this.#options.members.map((_, member) => this.#start(member)));
  }

  kill(member: number): void {
    this.#running.get(member)?.kill('SIGKILL');
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    const stopped = [...this.#running.values()].map(async (child) => {
      const timer = setTimeout(() => child.kill('SIGKILL'), STOP_TIMEOUT_MS);
      // Not a signal, which on Windows would kill it. If this fails, it has exited.
      child.send('stop', () => {});
      await once(child, 'close');
      clearTimeout(timer);
    });
    await Promise.all(stopped);
  }

  #start(member: number): Promise<void> {
    const child = fork(threadFile('dev-member.js', import.meta.url), [JSON.stringify({ ...this.#options, member })], {
      // Ctrl-C reaches only the parent, which closes its clients first.
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      execArgv: [],
    });
    this.#running.set(member, child);
    for (const stream of [child.stdout!, child.stderr!]) {
      createInterface(stream).on('line', (text) => this.#report({ kind: 'output', member, text }));
    }
    return new Promise((resolve, reject) => {
      let aeronDirectoryName: string | undefined;
      let failure: string | undefined;
      child.on('error', reject);
      child.on('message', (message: MemberMessage) => {
        if (message.kind === 'started') {
          aeronDirectoryName = message.aeronDirectoryName;
          resolve();
        } else if (message.kind === 'failed') {
          failure = message.text;
        } else {
          this.#report({ kind: message.kind, member, text: message.text });
        }
      });
      child.on('close', (code, signal) => {
        this.#running.delete(member);
        const text = failure ?? `its process exited with ${signal ?? `code ${code}`}`;
        if (aeronDirectoryName === undefined) {
          reject(new AeronError('CONFIGURATION', `member ${member} failed to start: ${text}`));
          return;
        }
        try {
          nativePlatform().files.removeTree(aeronDirectoryName);
        } catch (error) {
          this.#report({ kind: 'log', member, text: messageOf(error) }); // Its next start tries again.
        }
        if ((failure === undefined && wasKilled(code, signal)) || code === 0) {
          this.#report({ kind: 'killed', member });
          setTimeout(() => this.#restart(member), this.#running.size === 0 ? 0 : RESTART_DELAY_MS).unref();
        } else {
          this.#report({ kind: 'crashed', member, text });
        }
      });
    });
  }

  #restart(member: number): void {
    if (!this.#isStopped) {
      this.#start(member).then(
        () => this.#report({ kind: 'restarted', member }),
        ({ message }: Error) => this.#report({ kind: 'crashed', member, text: message }),
      );
    }
  }
}
