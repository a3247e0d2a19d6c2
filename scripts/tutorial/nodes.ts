import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { CommonContext } from '../../src/protocol/mod.ts';
import { AERON_MAIN, ROOT } from '../run.ts';

const MEMBERS = [0, 1, 2] as const;
/** Time limit for processes that should end on their own. */
const END_MS = 60_000;

/** Three nodes in separate processes. `remove` deletes their directories. */
export class TutorialNodes {
  readonly directory: string;
  readonly portBase: number;
  readonly #aeronParent: string;
  readonly #running = new Map<number, ChildProcess>();
  readonly #logsClosed: Promise<unknown>[] = [];

  constructor() {
    mkdirSync(tmpdir(), { recursive: true });
    this.directory = mkdtempSync(join(tmpdir(), `aeron-tutorial-${process.pid}-`));
    const memory = dirname(CommonContext.chooseAeronDirectory(nativePlatform(), 'tutorial'));
    this.#aeronParent = mkdtempSync(join(memory, `aeron-tutorial-${process.pid}-`));
    // Different from the tutorial's ports, on which the user may run a cluster.
    this.portBase = 10_000 + (process.pid % 40) * 300;
  }

  /** Prefix of the media drivers' directories. */
  get aeronDirectory(): string {
    return join(this.#aeronParent, 'aeron');
  }

  home(nodeId: number): string {
    return join(this.directory, `node${nodeId}`);
  }

  startAll(): void {
    for (const nodeId of MEMBERS) {
      this.start(nodeId);
    }
  }

  start(nodeId: number): void {
    const main = join(ROOT, 'samples', 'basic-auction', 'cluster-main.ts');
    const child = spawn(process.execPath, [main, '--port-base', String(this.portBase), String(nodeId)], {
      cwd: this.directory,
      env: { ...process.env, AERON_DIR: this.aeronDirectory, AERON_CLUSTER_LEADER_HEARTBEAT_TIMEOUT: '5s' },
      // The node ends when this channel is closed, so it does not outlive this process.
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    });
    const log = createWriteStream(this.logFile(nodeId), { flags: 'a' });
    child.stdout!.pipe(log, { end: false });
    child.stderr!.pipe(log, { end: false });
    child.once('close', () => log.end());
    this.#logsClosed.push(once(log, 'close'));
    this.#running.set(nodeId, child);
  }

  logFile(nodeId: number): string {
    return join(this.directory, `cluster-${nodeId}.log`);
  }

  log(nodeId: number): string {
    try {
      return readFileSync(this.logFile(nodeId), 'utf8');
    } catch {
      return '';
    }
  }

  /** Kills the node with SIGKILL, so that it cannot clean up. */
  async kill(nodeId: number): Promise<void> {
    this.#running.get(nodeId)!.kill('SIGKILL');
    await this.ended(nodeId);
  }

  /**
   * Waits for the node to end. Returns the exit code, or -1 after a signal.
   * @throws Error after a minute
   */
  async ended(nodeId: number): Promise<number> {
    const child = this.#running.get(nodeId)!;
    if (child.exitCode === null && child.signalCode === null) {
      await once(child, 'exit', { signal: AbortSignal.timeout(END_MS) }).catch((cause) => {
        throw new Error(`node ${nodeId} does not end`, { cause });
      });
    }
    return child.exitCode ?? -1;
  }

  /** Runs `aeron cluster-tool node<id>/cluster <command>`. */
  tool(nodeId: number, command: string): Promise<{ exitCode: number; output: string }> {
    const main = join(ROOT, 'build', AERON_MAIN);
    const args = [main, 'cluster-tool', join(this.home(nodeId), 'cluster'), command];
    return new Promise((resolve) => {
      const child = execFile(process.execPath, args, { timeout: END_MS, killSignal: 'SIGKILL' }, (_, out, errors) =>
        resolve({ exitCode: child.exitCode ?? -1, output: (out + errors).trim() }),
      );
    });
  }

  /** Kills all running nodes and deletes their files. */
  async remove(): Promise<void> {
    await Promise.allSettled([...this.#running.keys()].map((nodeId) => this.kill(nodeId)));
    // Windows cannot remove a directory with an open file.
    await Promise.allSettled(this.#logsClosed);
    for (const path of [this.directory, this.#aeronParent]) {
      rmSync(path, { recursive: true, force: true, maxRetries: 10, retryDelay: 20 });
    }
  }
}
