import { MemberDirectory } from '../../cluster/files/mod.ts';
import { defaultPlatform, type MappedFile, type Platform } from '../../platform/mod.ts';
import { type AnyService, versionsOf } from '../definition/mod.ts';
import { hashOf } from '../encoding/mod.ts';
import type { CallObserver } from './machine/call-observer.ts';
import { placeOf } from './machine/skipped-calls.ts';
import { handlersOf } from './statistics/handlers-of.ts';

/*
 * The file `running-call` has the last command or timer that the member has begun, as five doubles:
 *
 *     | log position | run within the entry | hash of its title | unfinished attempts | hash of the boot id |
 *
 * It is mapped, so it costs no system call and survives when V8 or the kernel kills the process. It is never synced, so it does not
 * count after a reboot. It never moves back in a replay: a call with unfinished attempts has never been applied on this member.
 */
const POSITION = 0;
const RUN = 1;
const TITLE = 2;
const ATTEMPTS = 3;
const BOOT = 4;
const FIELDS = 5;
const LENGTH = FIELDS * Float64Array.BYTES_PER_ELEMENT;

/** A command or a timer during which the member has exited. */
export interface InterruptedCall {
  /** Such as "command 'deposit' of service 'ledger'". */
  readonly title: string;
  /** Such as '8352.0'. */
  readonly place: string;
  readonly attempts: number;
}

/** Observers are also told of migrations and built-in calls. */
export function isHandlerTitle(title: string): boolean {
  return /^\w+ '(?!aeron:)/.test(title);
}

/** Records each command and timer in the file. */
export class RunningCall implements CallObserver {
  #file: MappedFile | undefined;
  #fields: Float64Array;
  /** By title; 0 for what cannot be skipped. */
  readonly #hashes = new Map<string, number>();
  readonly #boot: number;
  #isRecorded = false;

  constructor(directory: string, { files, processes } = defaultPlatform()) {
    const path = new MemberDirectory(files, directory).path('running-call');
    if (!files.exists(path) || files.readWhole(path).length !== LENGTH) {
      files.writeWhole(path, new Uint8Array(LENGTH));
    }
    const file = files.map(path);
    this.#file = file;
    this.#fields = new Float64Array(file.arrayBuffer, file.byteOffset, FIELDS);
    this.#boot = hashOf(processes.bootId, 0);
  }

  onBegin(title: string, _input: unknown, position: number, run: number): void {
    const fields = this.#fields;
    const hash = this.#hashes.get(title) ?? this.#add(title);
    const order = position - fields[POSITION]! || run - fields[RUN]!;
    this.#isRecorded = hash !== 0 && (order > 0 || (order === 0 && fields[ATTEMPTS]! > 0));
    if (this.#isRecorded) {
      fields[RUN] = run;
      fields[POSITION] = position;
      fields[TITLE] = hash;
      fields[BOOT] = this.#boot;
      fields[ATTEMPTS] = order > 0 ? 1 : fields[ATTEMPTS]! + 1;
    }
  }

  #add(title: string): number {
    const hash = isHandlerTitle(title) && !title.startsWith('query') ? hashOf(title, 0) : 0;
    this.#hashes.set(title, hash);
    return hash;
  }

  close(): void {
    this.#fields = new Float64Array(FIELDS);
    this.#file?.unmap();
    this.#file = undefined;
  }

  onEnd(): void {
    if (this.#isRecorded) {
      this.#fields[ATTEMPTS] = 0;
    }
  }
}

/** Reads the file of a member that is not running. */
export function readInterruptedCall(
  service: AnyService,
  directory: MemberDirectory,
  { files, processes }: Platform,
): InterruptedCall | undefined {
  const bytes = directory.has('running-call') ? files.readWhole(directory.path('running-call')) : undefined;
  if (bytes?.length !== LENGTH) {
    return undefined;
  }
  const fields = new Float64Array(new Uint8Array(bytes).buffer);
  const attempts = fields[ATTEMPTS]!;
  const handlers = versionsOf(service).flatMap(handlersOf);
  const title = handlers.find((each) => hashOf(each.title, 0) === fields[TITLE])?.title ?? 'a handler';
  return attempts > 0 && fields[BOOT] === hashOf(processes.bootId, 0)
    ? { title: `${title} of service '${service.name}'`, place: placeOf(fields[POSITION]!, fields[RUN]!), attempts }
    : undefined;
}
