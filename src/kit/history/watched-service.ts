import { type AtomicBuffer, messageOf, printable } from '../../agrona/internal.ts';
import type { Image } from '../../client/internal.ts';
import { timestampMs } from '../../cluster/files/mod.ts';
import type { ClientSession, Cluster } from '../../cluster/mod.ts';
import { AeronError } from '../../platform/mod.ts';
import type { Caller } from '../definition/mod.ts';
import { type CallBatch, clientNameIn, decode, OutcomeCode } from '../encoding/mod.ts';
import {
  decodeMessage,
  decodeSnapshot,
  encodeSnapshot,
  KitService,
  type OutcomeList,
  placeOf,
  type ServiceCore,
  type SnapshotHeader,
} from '../host/mod.ts';
import { type CallNotes, NO_VALUE } from '../state/mod.ts';
import type { Code } from './code.ts';
import { changesOf, type OnDifference } from './differences.ts';
import type { Path } from './path.ts';
import type { Answer, Call, Change } from './results.ts';
import { showValue } from './show-value.ts';
import type { Values } from './values.ts';

const MAX_NAME_LENGTH = 200;

/** A call that has just been applied. It is valid until the next one begins. */
export interface AppliedCall {
  /** Its index among the calls of its message. */
  readonly index: number;
  readonly name: string;
  readonly outcome: Uint8Array;
  /** Reports what it has changed at the watched path. */
  changes(report: OnDifference): void;
  /** @param maxLength the length of the text of each value */
  describe(maxChanges: number, maxLength: number): Call;
}

export interface CallWatcher {
  /** The path whose changes matter. Without one, `onCall` gets all calls; otherwise those that may have changed it. */
  readonly path: Path | undefined;
  onCall(call: AppliedCall): void;
}

/** Describes a difference between two values. */
export function changeOf(values: Values, path: string, before: unknown, after: unknown, maxLength: number): Change {
  return {
    path,
    ...(before !== NO_VALUE && { before: showValue(values, before, maxLength) }),
    ...(after !== NO_VALUE && { after: showValue(values, after, maxLength) }),
  };
}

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
  #batch: CallBatch | undefined;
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

  /** Receives the error of a handler, whose message the outcome does not have. */
  onError(error: unknown): void {
    this.#error = AeronError.hasCode(error, 'HANDLER_FAILED') ? (error as Error).cause : undefined;
  }

  override onStart(cluster: Cluster, snapshotImage: Image | undefined): void {
    this.#cluster = cluster;
    super.onStart(cluster, snapshotImage);
    this.#watch(this.core);
  }

  /**
   * Starts from the present state of another copy, as an upgrade would: the state is migrated to this version.
   * @throws AeronError INVALID_SNAPSHOT
   */
  takeOver(other: WatchedService): void {
    const { name, version } = other.#code.service;
    // An earlier version can be tried too, if it can work with the state.
    const header = {
      format: other.format,
      service: name,
      serviceVersion: Math.min(version, this.#code.service.version),
    };
    this.#isOriginal = false;
    this.onStart(other.#cluster, undefined);
    this.core = decodeSnapshot(this.#code.service, header, encodeSnapshot(other.core), (error) => this.onError(error));
    this.core.skipped = other.core.skipped;
    this.#watch(this.core);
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
    this.#batch = undefined;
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

  #watch(core: ServiceCore): void {
    core.state.beforeCommit = () => {
      this.#notes = this.watcher && core.state.notesAbout(this.watcher.path ?? []);
    };
    core.observer = {
      onCommand: (name, caller, sequence, outcomes) => {
        if (this.#isWanted()) {
          this.#report(name, caller, () => this.#inputOf(sequence), outcomes);
        }
      },
      onTimer: ({ name, payload }, outcomes) => {
        if (this.#isWanted()) {
          this.#report(name, undefined, () => decode(payload, false, this.format), outcomes);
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

  #report(given: unknown, caller: Caller | undefined, inputOf: () => unknown, outcomes: OutcomeList): void {
    const { path = [], onCall } = this.watcher!;
    const { values } = this.#code;
    const index = this.#index - 1;
    const name = typeof given === 'string' ? printable(given.slice(0, MAX_NAME_LENGTH)) : '(malformed)';
    const outcome = outcomes.at(outcomes.length - 1);
    const [code, content] = decode(outcome) as [number, unknown];
    // A commit that has failed was rolled back.
    const notes = code === OutcomeCode.RESULT ? this.#notes : undefined;
    const changes = (report: OnDifference) => notes && changesOf(values, this.state, notes, path, report);
    const describe = (maxChanges: number, maxLength: number): Call => {
      const listed: Change[] = [];
      let count = 0;
      changes((text, before, after) => {
        if (count++ < maxChanges) {
          listed.push(changeOf(values, text, before, after, maxLength));
        }
      });
      const { logPosition: position, time } = this.#cluster;
      return {
        id: placeOf(position, index),
        position,
        timeMs: timestampMs(time),
        kind: caller === undefined ? 'timer' : 'command',
        name,
        ...(caller !== undefined && { caller: this.#describeCaller(caller) }),
        input: showValue(values, inputOf(), maxLength),
        answer: this.#answerOf(code, content, maxLength),
        changes: listed,
        moreChanges: count - listed.length,
      };
    };
    onCall({ index, name, outcome, changes, describe });
    this.#notes = undefined;
    this.#error = undefined;
  }

  /** Decodes the message again, because the handler may have changed the input that it got. */
  #inputOf(sequence: number): unknown {
    this.#batch ??= decodeMessage(this.#buffer, this.#offset, this.#length, this.format) as CallBatch;
    const call = this.#batch.calls[sequence - this.#batch.firstSequence];
    return Array.isArray(call) ? call[1] : undefined;
  }

  #describeCaller({ clientId, principal }: Caller): NonNullable<Call['caller']> {
    const name = clientNameIn(this.#session!.responseChannel);
    return {
      clientId,
      ...(name !== undefined && { name: printable(name) }),
      ...(principal.length > 0 && { principal: printable(new TextDecoder().decode(principal)) }),
    };
  }

  #answerOf(kind: number, content: unknown, maxLength: number): Answer {
    if (kind === OutcomeCode.RESULT) {
      return { kind: 'result', value: showValue(this.#code.values, content, maxLength) };
    }
    const [given, details] = content as [string, unknown];
    const code = printable(given.slice(0, MAX_NAME_LENGTH));
    if (kind === OutcomeCode.REJECTION) {
      return { kind: 'rejection', code, details: showValue(this.#code.values, details, maxLength) };
    }
    const message = code === 'HANDLER_FAILED' && this.#error !== undefined ? messageOf(this.#error) : String(details);
    return { kind: 'failure', code, message: printable(message.slice(0, 2 * maxLength)) };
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
