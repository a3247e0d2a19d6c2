import type { AtomicBuffer } from '../../agrona/internal.ts';
import type { Image } from '../../client/internal.ts';
import { timestampMs } from '../../cluster/files/mod.ts';
import type { ClientSession, Cluster } from '../../cluster/service/mod.ts';
import { inTimeZone } from '../../platform/guard/mod.ts';
import { AeronError } from '../../platform/mod.ts';
import { sbeBuffer } from '../../sbe/mod.ts';
import { watchdog } from '../../threads/mod.ts';
import type { Caller } from '../definition/mod.ts';
import { type CallBatch, decode, type LogRules, NEWEST_FORMAT } from '../encoding/mod.ts';
import {
  type CallObserver,
  continueIn,
  decodeMessage,
  decodeSnapshot,
  encodeSnapshot,
  guessFilled,
  isResult,
  KitService,
  type OutcomeList,
  RELEASE_CALL,
  type SnapshotHeader,
  type Timer,
} from '../host/mod.ts';
import type { CallNotes } from '../state/mod.ts';
import { holdPages } from '../table/mod.ts';
import { AppliedCall, type Detail, type EncodedOutput } from './applied-call.ts';
import type { Code } from './code.ts';
import { changesOf, type OnDifference } from './differences.ts';
import { writtenPart } from './index-paths.ts';
import type { Path } from './path.ts';

export interface CallWatcher {
  /** The path whose changes matter. With one, `onCall` gets only the calls that have changed it. */
  readonly path: Path | undefined;
  readonly detail: Detail;
  /** Gets each change of a call, before the call itself. */
  readonly onChange?: OnDifference;
  /** The same for its effects and topic messages. */
  onOutput?(output: EncodedOutput): void;
  onCall(call: AppliedCall): void;
}

/** Starting a copy, and sharing a page of a table with it, take as long as copying this many bytes. */
const START_COST = 32 * 1024;
const PAGE_COST = 128;

/** Calls of one message are usually described one after the other. Keeping each decoded message would take much memory. */
let lastDecoded: { readonly message: Uint8Array; readonly batch: CallBatch } | undefined;

/** A copy of a service that reports the calls that it applies. */
export class WatchedService implements CallObserver {
  readonly kit: KitService;
  /** Undefined while the calls do not matter. */
  watcher: CallWatcher | undefined;
  /** The version of the service that wrote the snapshot from which this copy has started. */
  snapshotVersion: number | undefined;
  /** Whether `takeOver` has given rows the defaults of their new schema. */
  hasFilledRows = false;
  /** The number of handlers that have begun. */
  runCount = 0;
  readonly #code: Code;
  /** Whether this version has answered the calls of the log, so that those of other versions are refused. */
  #isOriginal = true;
  #cluster!: Cluster;
  /** The message that is being applied. */
  #session: ClientSession | undefined;
  #buffer!: AtomicBuffer;
  #offset = 0;
  #length = 0;
  #inputs: ((sequence: number) => unknown) | undefined;
  #index = 0;
  #notes: CallNotes | undefined;
  #error: unknown;
  readonly #takeNotes = () => {
    this.#notes = this.watcher && this.kit.core.state.notesAbout(writtenPart(this.state, this.watcher.path ?? []));
  };

  constructor(code: Code) {
    this.kit = new KitService(code.service, [], undefined, {
      observers: [this],
      role: 'viewer',
      onSnapshotLoaded: (header, hasRelease) => this.#onSnapshot(header, hasRelease),
      watchdog,
      releases: code.releases,
    });
    this.#code = code;
  }

  /** The state as plain data. Do not modify it. */
  get state(): unknown {
    return this.kit.core.state.raw;
  }

  /** Whether the version in use has a command. */
  hasCommand(name: unknown): boolean {
    return typeof name === 'string' && Object.hasOwn(this.kit.core.service.commands, name);
  }

  onStart(cluster: Cluster, snapshotImage: Image | undefined): void {
    this.#cluster = cluster;
    this.kit.onStart(cluster, snapshotImage);
  }

  /**
   * Starts from the present state of another copy, as a deploy would: the state is migrated to this version.
   * @throws AeronError INVALID_SNAPSHOT
   */
  takeOver(other: WatchedService): void {
    const { name, version } = other.kit.core.service;
    // An earlier version can be tried too, if it can work with the state.
    const header = {
      format: other.kit.format,
      service: name,
      serviceVersion: Math.min(other.#isAbsent ? Infinity : version, this.#code.service.version),
    };
    this.#isOriginal = false;
    this.onStart(other.#cluster, undefined);
    const pages = holdPages(other.kit.core.state.tables.values());
    const { service } = this.#code;
    const work = { filled: inTimeZone(other.kit.core.timeZone, () => guessFilled(other.kit.core, service)) };
    const core = decodeSnapshot(service, header, encodeSnapshot(other.kit.core), () => {}, undefined, pages, work);
    this.hasFilledRows = work.filled.length > 0;
    // A placeholder has no state to continue with.
    this.kit.upgrade.use(other.#isAbsent ? continueIn(this.kit.core, core) : core);
  }

  /** Starts from the present state and code of another copy, in the newest log format. Returns the approximate bytes copied. */
  takeOverWithNewestRules(other: WatchedService): number {
    const { core, format, upgrade } = other.kit;
    const { service } = core;
    const header = { format, service: service.name, serviceVersion: service.version };
    const [bytes, pages] = [encodeSnapshot(core), holdPages(core.state.tables.values())];
    this.#isOriginal = false;
    this.onStart(other.#cluster, undefined);
    this.kit.upgrade.use(decodeSnapshot(service, header, bytes, () => {}, undefined, pages));
    this.kit.core.useFormat(NEWEST_FORMAT);
    if (!upgrade.isNew) {
      this.kit.upgrade.serve();
    }
    return START_COST + bytes.length + PAGE_COST * pages.length;
  }

  /** For a copy that follows the code of another one. */
  onTerm(nowMs: number): void {
    this.kit.core.onTerm(nowMs);
  }

  get #isAbsent(): boolean {
    return this.#code.absence !== undefined && this.kit.core.releases.active === undefined;
  }

  onSessionMessage(
    session: ClientSession | undefined,
    timestamp: bigint,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
  ): void {
    this.#session = session;
    this.#buffer = buffer;
    this.#offset = offset;
    this.#length = length;
    this.#inputs = undefined;
    this.#index = 0;
    this.kit.onSessionMessage(session, timestamp, buffer, offset, length);
  }

  onTimerEvent(correlationId: bigint, timestamp: bigint): void {
    this.#index = 0;
    this.kit.onTimerEvent(correlationId, timestamp);
  }

  #onSnapshot(header: SnapshotHeader, hasRelease: boolean): void {
    if (!hasRelease && this.#code.absence !== undefined) {
      throw this.#code.absence;
    }
    const { name, version } = this.#code.service;
    if (!hasRelease && header.service === name && header.serviceVersion > version) {
      throw this.#otherVersion(header.serviceVersion);
    }
    this.snapshotVersion = header.serviceVersion;
  }

  onBegin(): void {
    this.runCount++;
    this.kit.core.state.isHashed = false;
    this.kit.core.state.beforeCommit = this.#takeNotes;
  }

  /** Keeps the error of a handler, whose message the outcome does not have. */
  onEnd(error: unknown): void {
    this.#error = error;
  }

  onOutput(...output: EncodedOutput): void {
    this.watcher?.onOutput?.(output);
  }

  onCommand(name: unknown, caller: Caller, sequence: number, outcomes: OutcomeList): void {
    if (this.#isWanted() && name !== RELEASE_CALL) {
      this.#inputs ??= inputsIn(this.#buffer.copyBytes(this.#offset, this.#length), this.kit.core.rules);
      const inputs = this.#inputs;
      this.#report(name, caller, () => inputs(sequence), outcomes);
    }
  }

  onTimer({ name, payload }: Timer, outcomes: OutcomeList): void {
    if (this.#isWanted()) {
      const { rules } = this.kit.core;
      this.#report(name, undefined, () => decode(payload, false, rules), outcomes);
    }
  }

  onOutcome(name: string, input: () => unknown, outcomes: OutcomeList): void {
    if (this.#isWanted()) {
      this.#report(name, undefined, input, outcomes, true);
    }
  }

  /** Counts a call, and returns whether the watcher gets it. */
  #isWanted(): boolean {
    if (this.#isAbsent) {
      throw this.#code.absence;
    }
    const version = this.#isOriginal ? this.kit.upgrade.otherVersion : undefined;
    if (version !== undefined) {
      throw this.#otherVersion(version);
    }
    this.#index++;
    return this.watcher !== undefined && (this.watcher.path === undefined || this.#notes !== undefined);
  }

  #report(
    name: unknown,
    caller: Caller | undefined,
    input: () => unknown,
    outcomes: OutcomeList,
    isOfEffect = false,
  ): void {
    const { path, detail, onChange, onCall } = this.watcher!;
    const { values } = this.#code;
    const { logPosition: position, time } = this.#cluster;
    const outcome = outcomes.at(outcomes.length - 1);
    const responseChannel = caller === undefined && !isOfEffect ? undefined : this.#session?.responseChannel;
    const call = new AppliedCall(
      {
        position,
        timeMs: timestampMs(time),
        index: this.#index - 1,
        name,
        caller,
        isOfEffect,
        responseChannel,
        input,
        outcome,
        error: this.#error,
      },
      values,
      detail,
    );
    // A commit that has failed was rolled back.
    if (this.#notes !== undefined && isResult(outcome)) {
      changesOf(values, this.state, this.#notes, path ?? [], (text, before, after) => {
        call.addChange(text, before, after);
        onChange?.(text, before, after);
      });
    }
    this.#notes = undefined;
    this.#error = undefined;
    if (path === undefined || call.changeCount > 0) {
      onCall(call);
    }
  }

  #otherVersion(other: number): AeronError {
    const { service, module } = this.#code;
    return new AeronError(
      'OTHER_VERSION',
      `version ${other} of service '${service.name}' wrote the log at position ${this.#cluster.logPosition}, and ${module} has ` +
        `version ${service.version}, which might do something else; give the module of version ${other} with --service`,
    );
  }
}

/** Returns the inputs in a message by their sequence numbers. They are decoded again, because handlers may change theirs. */
function inputsIn(message: Uint8Array, rules: LogRules): (sequence: number) => unknown {
  return (sequence) => {
    if (lastDecoded?.message !== message) {
      lastDecoded = { message, batch: decodeMessage(sbeBuffer(message), 0, message.length, rules) as CallBatch };
    }
    const { calls, firstSequence } = lastDecoded.batch;
    const call = calls[sequence - firstSequence];
    return Array.isArray(call) ? call[1] : undefined;
  };
}
