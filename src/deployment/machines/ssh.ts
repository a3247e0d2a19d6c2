import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { PassThrough } from 'node:stream';
import { failure, type ProgramOptions, runProgram } from '../program.ts';

/** The exit code with which ssh itself fails. */
export const NO_CONNECTION = 255;
const HEARTBEAT_MS = 10_000;
/** How long a lock outlives a command whose machine has lost its power or its network. */
const LOCK_SECONDS = 120;
/** The path of a socket has about 100 bytes, and ssh interprets spaces and %. */
const FITS_CONTROL_PATH = /^[\w/.-]{1,55}$/;
const OPTIONS: readonly string[] = [
  'ControlMaster=auto',
  'ControlPersist=10',
  'ConnectTimeout=10',
  'ServerAliveInterval=10',
  // The user's configuration may have these for logins. A terminal would damage the input and the output.
  'RequestTTY=no',
  'RemoteCommand=none',
].flatMap((option) => ['-o', option]);
/** As in a unit, the Node.js in /usr/local/bin comes first. sudo may have left that folder out, or the one with useradd. */
const PROLOGUE = 'umask 022; export PATH=/usr/local/bin:$PATH:/usr/sbin';

export function quote(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/** Runs bash scripts as root on one machine. Their text is visible to its users, so secrets go to standard input. */
export class Ssh {
  readonly host: string;
  readonly #name: string;
  readonly #signal: AbortSignal;
  readonly #heartbeats = new PassThrough();
  /** Has the socket of the shared connection while the lock's session lasts. */
  #folder: string = '';
  #session: Promise<unknown> | undefined;
  #isLocked: boolean = false;

  constructor(host: string, name: string, signal: AbortSignal) {
    this.host = host;
    this.#name = name;
    this.#signal = signal;
  }

  get isLocked(): boolean {
    return this.#isLocked;
  }

  /** A session holds the lock, so that no failure can leave it behind. It waits for the last change of an interrupted run. */
  lock(owner: string): Promise<void> {
    const file = `/run/${this.#name}.lock`;
    const script = `umask 077; exec 9>> ${file}
      flock -w 3 9 || { echo "$(< ${file}) is deploying ${this.#name}. Wait for that; the lock of a lost connection ends within ${LOCK_SECONDS} s" >&2; exit 1; }
      echo ${quote(owner)} > ${file}
      flock ${file}.step true
      echo locked
      while read -r -t ${LOCK_SECONDS}; do :; done`;
    this.#folder = mkdtempSync(`${FITS_CONTROL_PATH.test(tmpdir()) ? tmpdir() : '/tmp'}/aeron-ssh-`);
    const timer = setInterval(() => this.#heartbeats.writable && this.#heartbeats.write('\n'), HEARTBEAT_MS);
    return new Promise((resolve, reject) => {
      const onLine = (line: string): void => {
        if (line === 'locked') {
          this.#isLocked = true;
          resolve();
        }
      };
      this.#session = this.#run('lock', '', script, { input: this.#heartbeats, onLine })
        .then(() => reject(failure(`ssh ${this.host} did not run its command; check ~/.ssh/config`)), reject)
        .finally(() => {
          clearInterval(timer);
          this.#isLocked = false;
          rmSync(this.#folder, { recursive: true, force: true });
        });
    });
  }

  async unlock(): Promise<void> {
    this.#heartbeats.end();
    await this.#session;
  }

  /** @param step names the script in errors, and in the machine's list of processes */
  async read(step: string, script: string): Promise<string> {
    this.#checkLock();
    // A login script may print something too.
    return (await this.#run(step, '', `echo aeron-output\n${script}`, {})).replace(/^.*?aeron-output\n/s, '');
  }

  async change(step: string, script: string, options: ProgramOptions = {}): Promise<void> {
    this.#checkLock();
    await this.#run(step, `flock -o /run/${this.#name}.lock.step`, script, options);
  }

  #checkLock(): void {
    this.#signal.throwIfAborted();
    if (!this.#isLocked) {
      throw failure(`the connection to ${this.host} was lost`);
    }
  }

  #run(step: string, wrapper: string, script: string, options: ProgramOptions): Promise<string> {
    const bash = `$([ $(id -u) = 0 ] || echo sudo -n) ${wrapper} bash -euo pipefail -c "$script" "$2"`;
    const encoded = Buffer.from(`${PROLOGUE}\n${script}`).toString('base64');
    // The login shell reads this. fish and tcsh agree with sh only on quoted words without a line break, backslash or !.
    const command = `sh -c 'script=$(echo $1 | base64 -d) && exec ${bash}' sh ${quote(encoded)} ${quote(`aeron ${step}`)}`;
    const title = `the step '${step}' on ${this.host}`;
    const words = ['ssh', ...OPTIONS, '-o', `ControlPath=${this.#folder}/socket`, this.host, command];
    return runProgram(words, { ...options, title, signal: this.#signal });
  }
}
