import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { AeronError } from '../platform/mod.ts';

const MAX_ERROR_LENGTH = 4000;

export interface ProgramOptions {
  /** What failed, in an error; by default the name of the program. */
  readonly title?: string | undefined;
  readonly input?: string | Buffer | Readable | undefined;
  /** Keeps standard input open, so that the program notices the end of this process. */
  readonly holdsInput?: boolean | undefined;
  readonly onLine?: ((line: string) => void) | undefined;
  readonly cwd?: string | undefined;
  readonly signal?: AbortSignal | undefined;
}

export function failure(message: string, options?: ErrorOptions): AeronError {
  return new AeronError('DEPLOYMENT_FAILED', message, options);
}

/** Runs a program without a shell, and returns its standard output. @throws AeronError DEPLOYMENT_FAILED, with its error output */
export function runProgram([program, ...words]: readonly string[], options: ProgramOptions = {}): Promise<string> {
  const { title = program, input = '', holdsInput, onLine, cwd, signal } = options;
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const child = spawn(program!, words, { cwd, signal });
    let [output, errors] = ['', ''];
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      output += text;
    });
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      errors = (errors + text).slice(-MAX_ERROR_LENGTH);
    });
    if (onLine !== undefined) {
      createInterface({ input: child.stdout }).on('line', onLine);
    }
    // The exit code says why a program has stopped reading.
    child.stdin.on('error', () => {});
    if (typeof input !== 'string' && !Buffer.isBuffer(input)) {
      input.on('error', reject).pipe(child.stdin);
    } else if (holdsInput) {
      child.stdin.write(input);
    } else {
      child.stdin.end(input);
    }
    child.on('error', (cause: NodeJS.ErrnoException) => {
      child.stdin.destroy();
      const reason = cause.code === 'ENOENT' ? 'install it, or add it to PATH' : cause.message;
      reject(signal?.aborted ? signal.reason : failure(`cannot run ${program}: ${reason}`, { cause }));
    });
    child.on('close', (code, killedBy) => {
      if (code === 0) {
        resolve(output);
      } else {
        const details = errors.trim() || (onLine ? '' : output.trim().slice(-MAX_ERROR_LENGTH));
        const message = `${title} failed: ${details || killedBy || `exit code ${code}`}`;
        reject(Object.assign(failure(message), { exitCode: code }));
      }
    });
  });
}
