import { type ChildProcess, spawn } from 'node:child_process';
import type { Socket } from 'node:net';
import { afterEach } from 'node:test';

/** Time that a busy machine may need for something that is usually immediate. */
const PATIENCE_MS = 120_000;
/** What an error shows of the output of a program. */
const LAST_LINES = 60;

/**
 * All programs that were started here and have not ended. They are killed when the test process ends for any reason.
 * The process does not wait for them, so that a failed test cannot keep its file from ending.
 */
const living = new Set<ChildProcess>();
process.on('exit', () => {
  for (const child of living) {
    child.kill('SIGKILL');
  }
});
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.on(signal, () => process.exit(1));
}

/** The programs that have run during the current test. */
const cast = new Set<Child>();
// Programs outside of tests use this file as well, and must not become tests.
if (/\.test\.m?js$/.test(process.argv.at(-1)!)) {
  afterEach((test) => {
    // Node's types do not know the error of a test that has failed.
    const { error } = test as unknown as { error?: { cause?: unknown } | null };
    if (error) {
      error.cause = withOutputs(error.cause);
    }
    for (const child of cast) {
      if (child.ended) {
        cast.delete(child);
      }
    }
  });
}

/** Adds the last output of each program to the reason for which a test has failed, unless that has it already. */
function withOutputs(reason: unknown): unknown {
  const message = reason instanceof Error ? reason.message : String(reason);
  const outputs = [...cast]
    .filter(({ lastOutput }) => lastOutput === '' || !message.includes(lastOutput))
    .map((child) => `\n--- ${child.name}, ${child.state}:\n${child.lastOutput}`);
  const text = `${message}${outputs.join('')}`;
  if (!(reason instanceof Error)) {
    return text;
  }
  reason.stack = reason.stack?.replace(message, () => text);
  reason.message = text;
  return reason;
}

/** A program under test, and its output so far. */
export class Child {
  readonly name: string;
  /** Whether it runs, or how it has ended. */
  state = 'still running';
  readonly #process: ChildProcess;
  readonly #ended: Promise<number>;
  readonly #lines: string[] = [];
  /** The beginning of an unfinished line, for each of its outputs. */
  readonly #partial = { stdout: '', stderr: '' };
  /** Callbacks that wait for a line. */
  readonly #waiting = new Set<() => void>();
  #exitCode: number | undefined;

  constructor(
    name: string,
    command: string,
    args: readonly string[],
    environment: NodeJS.ProcessEnv = {},
    directory?: string,
  ) {
    this.name = name;
    this.#process = spawn(command, args, {
      cwd: directory,
      env: { ...process.env, ...environment },
      stdio: ['pipe', 'pipe', 'pipe'],
    });
    living.add(this.#process);
    cast.add(this);
    this.#process.unref();
    for (const name of ['stdout', 'stderr'] as const) {
      const stream = this.#process[name] as Socket;
      stream.setEncoding('utf8').on('data', (text: string) => this.#onText(name, text));
      stream.unref();
    }
    const stdin = this.#process.stdin as Socket;
    stdin.on('error', () => {});
    stdin.unref();
    this.#ended = new Promise((resolve) => {
      this.#process.on('error', (error) => this.#onText('stderr', `${error.message}\n`));
      this.#process.on('close', (code, signal) => {
        living.delete(this.#process);
        this.#exitCode = code ?? (signal === null ? 1 : 128);
        this.state = signal === null ? `ended with ${code}` : `ended by ${signal}`;
        resolve(this.#exitCode);
        this.#wake();
      });
    });
  }

  get pid(): number {
    return this.#process.pid!;
  }

  get ended(): boolean {
    return this.#exitCode !== undefined;
  }

  get output(): string {
    return [...this.#lines, this.#partial.stdout + this.#partial.stderr].join('\n');
  }

  /** The end of the output, for messages of errors. */
  get lastOutput(): string {
    return this.output.split('\n').slice(-LAST_LINES).join('\n');
  }

  /**
   * The first line that matches, which may have been printed before. @throws Error after `timeoutMs`, or when the
   * program ends without it
   */
  async line(pattern: RegExp, timeoutMs = PATIENCE_MS): Promise<string> {
    return this.nthLine(pattern, 0, timeoutMs);
  }

  /** Does what `line` does, for the line after `index` other matching lines. */
  async nthLine(pattern: RegExp, index: number, timeoutMs = PATIENCE_MS): Promise<string> {
    const deadline = Date.now() + timeoutMs;
    for (;;) {
      const found = this.#lines.filter((line) => pattern.test(line))[index];
      if (found !== undefined) {
        return found;
      }
      const left = deadline - Date.now();
      if (this.#exitCode !== undefined || left <= 0) {
        const why = left <= 0 ? `in ${timeoutMs} ms` : `before it ended with ${this.#exitCode}`;
        throw new Error(`${this.name}: no line ${pattern} ${why}; it printed:\n${this.lastOutput}`);
      }
      await new Promise<void>((resolve) => {
        const wake = () => {
          clearTimeout(timer);
          this.#waiting.delete(wake);
          resolve();
        };
        const timer = setTimeout(wake, left);
        this.#waiting.add(wake);
      });
    }
  }

  /** Writes to its standard input. */
  type(text: string): void {
    this.#process.stdin!.write(text);
  }

  /** Closes its standard input, which makes our peer programs end, and waits for the exit code. */
  async finish(timeoutMs = PATIENCE_MS): Promise<number> {
    this.#process.stdin!.end();
    return this.#within(timeoutMs);
  }

  /** Sends a signal and waits for the exit code. */
  async kill(signal: NodeJS.Signals = 'SIGKILL', timeoutMs = PATIENCE_MS): Promise<number> {
    this.#process.kill(signal);
    return this.#within(timeoutMs);
  }

  /** Waits for the program to end by itself. */
  async exit(timeoutMs = PATIENCE_MS): Promise<number> {
    return this.#within(timeoutMs);
  }

  async #within(timeoutMs: number): Promise<number> {
    let timer: NodeJS.Timeout | undefined;
    const late = new Promise<never>((_, reject) => {
      timer = setTimeout(() => {
        this.#process.kill('SIGKILL');
        reject(new Error(`${this.name} did not end in ${timeoutMs} ms; it printed:\n${this.lastOutput}`));
      }, timeoutMs);
    });
    try {
      return await Promise.race([this.#ended, late]);
    } finally {
      clearTimeout(timer);
    }
  }

  #onText(name: 'stdout' | 'stderr', text: string): void {
    const lines = (this.#partial[name] + text).split('\n');
    this.#partial[name] = lines.pop()!;
    this.#lines.push(...lines);
    this.#wake();
  }

  #wake(): void {
    for (const wake of this.#waiting) {
      wake();
    }
  }
}
