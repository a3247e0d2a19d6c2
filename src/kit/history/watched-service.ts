import type { AtomicBuffer } from '../../agrona/internal.ts';
import type { Image } from '../../client/internal.ts';
import { timestampMs } from '../../cluster/files/mod.ts';
import type { ClientSession, Cluster } from '../../cluster/service/mod.ts';
import { AeronError } from '../../platform/mod.ts';
import { sbeBuffer } from '../../sbe/mod.ts';
import { type Caller, versionsOf } from '../definition/mod.ts';
import { type CallBatch, decode, type LogFormat } from '../encoding/mod.ts';
import {
  decodeMessage,
  decodeSnapshot,
  encodeSnapshot,
  isResult,
  KitService,
  type OutcomeList,
  type ServiceCore,
  type SnapshotHeader,
} from '../host/mod.ts';
import type { CallNotes } from '../state/mod.ts';
import { AppliedCall, type Detail } from './applied-call.ts';
import type { Code } from './code.ts';
import { changesOf, type OnDifference } from './differences.ts';
import type { Path } from './path.ts';

export interface CallWatcher {
  /** The path whose changes matter. With one, `onCall` gets only the calls that have changed it. */
  readonly path: Path | undefined;
  readonly detail: Detail;
  /** Gets each change of a call, before the call itself. */
  readonly onChange?: OnDifference;
  onCall(call: AppliedCall): void;
}

/** Calls of one message are usually described one after the other. Keeping each decoded message would take much memory. */
let lastDecoded: { readonly message: Uint8Array; readonly batch: CallBatch } | undefined;

/** A copy of a service that reports the calls that it applies. */
export class WatchedService extends KitService {
  /** Undefined while the calls do not matter. */
  watcher: CallWatcher | undefined;
  /** The version of the service that wrote the snapshot from which this copy has started. */
  snapshotVersion: number | undefined;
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

  constructor(code: Code) {
    super(code.service);
    this.#code = code;
  }

  /** The state as plain data. Do not modify it. */
  get state(): unknown {
    return this.core.state.raw;
  }

  /** Whether the version in use has a command. */
  hasCommand(name: unknown): boolean {
    return typeof name === 'string' && Object.hasOwn(this.core.service.commands, name);
  }

  /** Receives the error of a handler, whose message the outcome does not have. */
  onError(error: unknown): void {
    this.#error = AeronError.hasCode(error, 'HANDLER_FAILED') ? (error as Error).cause : undefined;
  }

  override onStart(cluster: Cluster, snapshotImage: Image | undefined): void {
    this.#cluster = cluster;
    super.onStart(cluster, snapshotImage);
  }

  /**
   * Starts from the present state of another copy, as an upgrade would: the state is migrated to this version.
   * @throws AeronError INVALID_SNAPSHOT
   */
  takeOver(other: WatchedService): void {
    const { name, version } = other.core.service;
    // An earlier version can be tried too, if it can work with the state.
    const header = {
      format: other.format,
      service: name,
      serviceVersion: Math.min(version, this.#code.service.version),
    };
    this.#isOriginal = false;
    this.onStart(other.#cluster, undefined);
    this.useCore(
      decodeSnapshot(this.#code.service, header, encodeSnapshot(other.core), (error) => this.onError(error)),
    );
    this.core.skipped = other.core.skipped;
  }

  override onSessionMessage(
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
    super.onSessionMessage(session, timestamp, buffer, offset, length);
  }

  override onTimerEvent(correlationId: bigint, timestamp: bigint): void {
    this.#index = 0;
    super.onTimerEvent(correlationId, timestamp);
  }

  protected override restore(
    header: SnapshotHeader,
    bytes: Uint8Array,
    report: (error: AeronError) => void,
  ): ServiceCore {
    const { name, version } = this.#code.service;
    if (header.service === name && header.serviceVersion > version) {
      throw this.#otherVersion(header.serviceVersion);
    }
    this.snapshotVersion = header.serviceVersion;
    return super.restore(header, bytes, report);
  }

  /** Does nothing, because the directory is only read. */
  protected override noteFormat(): void {}

  /** A copy without that version goes on, and refuses the calls after the switch unless it is only tried. */
  protected override followsSwitchTo(version: number): boolean {
    const next = versionsOf(this.#code.service).find((each) => each.version === version);
    return next?.previous?.version === this.version;
  }

  protected override useCore(core: ServiceCore): void {
    super.useCore(core);
    core.state.isHashed = false;
    core.state.beforeCommit = () => {
      this.#notes = this.watcher && core.state.notesAbout(this.watcher.path ?? []);
    };
    core.observer = {
      onCommand: (name, caller, sequence, outcomes) => {
        if (this.#isWanted()) {
          this.#inputs ??= inputsIn(this.#buffer.copyBytes(this.#offset, this.#length), this.format);
          const inputs = this.#inputs;
          this.#report(name, caller, () => inputs(sequence), outcomes);
        }
      },
      onTimer: ({ name, payload }, outcomes) => {
        if (this.#isWanted()) {
          const { format } = this;
          this.#report(name, undefined, () => decode(payload, false, format), outcomes);
        }
      },
    };
  }

  /** Counts a call, and returns whether the watcher gets it. */
  #isWanted(): boolean {
    const version = this.#isOriginal ? this.otherVersionInLog : undefined;
    if (version !== undefined) {
      throw this.#otherVersion(version);
    }
    this.#index++;
    return this.watcher !== undefined && (this.watcher.path === undefined || this.#notes !== undefined);
  }

  #report(name: unknown, caller: Caller | undefined, input: () => unknown, outcomes: OutcomeList): void {
    const { path, detail, onChange, onCall } = this.watcher!;
    const { values } = this.#code;
    const { logPosition: position, time } = this.#cluster;
    const outcome = outcomes.at(outcomes.length - 1);
    const responseChannel = this.#session?.responseChannel;
    const call = new AppliedCall(
      {
        position,
        timeMs: timestampMs(time),
        index: this.#index - 1,
        name,
        caller,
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
function inputsIn(message: Uint8Array, format: LogFormat): (sequence: number) => unknown {
  return (sequence) => {
    if (lastDecoded?.message !== message) {
      lastDecoded = { message, batch: decodeMessage(sbeBuffer(message), 0, message.length, format) as CallBatch };
    }
    const { calls, firstSequence } = lastDecoded.batch;
    const call = calls[sequence - firstSequence];
    return Array.isArray(call) ? call[1] : undefined;
  };
}
