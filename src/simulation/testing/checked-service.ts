import { AeronError, AtomicBuffer, messageOf } from '../../agrona/internal.ts';
import type { ExclusivePublication, Header, Image } from '../../client/internal.ts';
import {
  type ClientSession,
  type CloseReason,
  type Cluster,
  type ClusteredService,
  ClusterRole,
  guardedService,
  type NewLeadershipTerm,
} from '../../cluster/service/mod.ts';
import { lastRefusal } from '../../platform/guard/mod.ts';
import { imageOf } from '../../replay/mod.ts';
import { InvariantError } from '../invariant-error.ts';
import type { AppliedLog } from './applied-log.ts';
import { type Behavior, findDifference, findStateDifference } from './behavior.ts';
import { ClusterRecorder } from './cluster-recorder.ts';
import { checkKeptState } from './kept-state.ts';
import type { Code } from './member-code.ts';
import type { MemorySnapshots } from './memory-snapshots.ts';
import { checkFollower, type Entry } from './results.ts';
import type { Show } from './show-bytes.ts';

/** What the members of a test share. */
export interface Checks<Service> {
  readonly log: AppliedLog;
  /** Undefined if snapshots are not checked. */
  readonly snapshots: MemorySnapshots | undefined;
  readonly determinismGuard: boolean;
  readonly show: Show;
  /** Whether the cluster has one member, and so no follower to compare with. */
  readonly isAlone: boolean;
  /** By member id: the code that has written its latest snapshot. */
  readonly snapshotWriters: Code[];
  invariant(service: Service): unknown;
  fail(error: unknown): void;
}

interface Instance {
  readonly service: ClusteredService;
  readonly recorder: ClusterRecorder;
}

type Callback = (instance: Instance) => unknown;

const WITH_COPY = ['the running service', 'a copy restored from its snapshot'] as const;

/**
 * Runs the service of a member, and checks it after each entry of the log. It sees the state only through `onTakeSnapshot`, so
 * private fields make no difference. A field that the snapshot omits shows when a restored copy handles the next entry differently:
 *
 *     service ──┬────────── entry ──▶ replies, timers, snapshot ──▶ compared with the other members
 *           snapshot                          ║ compared
 *               └─▶ copy ── entry ──▶ replies, timers, snapshot
 */
export class CheckedService<Service extends ClusteredService> implements ClusteredService {
  readonly service: Service;
  readonly doBackgroundWork?: (nowNs: number) => number;
  /** The log position up to which its callbacks have returned. */
  position = -1;
  snapshotCount = 0;
  readonly #memberId: number;
  readonly #code: Code<Service>;
  readonly #checks: Checks<Service>;
  /** The end of the log when the member started. */
  readonly #replayEnd: number;
  #cluster!: Cluster;
  #running!: Instance;
  #copy: Instance | undefined;
  /** The snapshot after the last entry; 'none' at the beginning of the log. */
  #state: readonly Uint8Array[] | 'none' | undefined;
  /** The current callback, for errors. */
  #place = '';
  #hasFailed = false;

  constructor(memberId: number, code: Code<Service>, checks: Checks<Service>) {
    this.#memberId = memberId;
    this.#checks = checks;
    this.#code = code;
    this.#replayEnd = checks.log.position;
    this.service = code.newService();
    if (this.service.doBackgroundWork !== undefined) {
      this.doBackgroundWork = (nowNs) => this.service.doBackgroundWork!(nowNs);
    }
  }

  onStart(cluster: Cluster, image: Image | undefined): void {
    this.#cluster = cluster;
    this.#running = this.#instanceOf(this.service);
    this.#state = image === undefined ? 'none' : undefined;
    const start: Callback = ({ service, recorder }) => service.onStart?.(recorder.cluster, image);
    const writer = image && this.#checks.snapshotWriters[this.#memberId];
    this.#check('onStart', () => {
      if (writer === undefined || writer === this.#code) {
        this.#call(this.#running, start);
      } else {
        this.#startFromOtherCode(writer, start);
      }
    });
  }

  onSessionOpen(session: ClientSession, timestamp: bigint): void {
    this.#apply({ text: `the opening of session ${session.id}` }, ({ service, recorder }) =>
      service.onSessionOpen?.(recorder.session(session)!, timestamp),
    );
  }

  onSessionClose(session: ClientSession, timestamp: bigint, reason: CloseReason): void {
    this.#apply(
      { text: `the closing of session ${session.id}`, closedSessionId: session.id },
      ({ service, recorder }) => service.onSessionClose?.(recorder.session(session)!, timestamp, reason),
    );
  }

  onSessionMessage(
    session: ClientSession | undefined,
    timestamp: bigint,
    buffer: AtomicBuffer,
    offset: number,
    length: number,
    header: Header,
  ): void {
    const bytes = buffer.copyBytes(offset, length);
    const text = `message ${this.#checks.show(bytes)} of ${session === undefined ? 'the service' : `session ${session.id}`}`;
    this.#apply({ text, message: { sessionId: session?.id, bytes } }, (instance) => {
      // The running service may have written its reply over the message.
      const [source, start] = instance === this.#running ? [buffer, offset] : [AtomicBuffer.copyOf(bytes), 0];
      return instance.service.onSessionMessage(
        instance.recorder.session(session),
        timestamp,
        source,
        start,
        length,
        header,
      );
    });
  }

  onTimerEvent(timerId: bigint, timestamp: bigint): void {
    this.#apply({ text: `timer ${timerId}`, timerId }, ({ service }) => service.onTimerEvent?.(timerId, timestamp));
  }

  onNewLeadershipTermEvent(event: NewLeadershipTerm): void {
    const termId = event.leadershipTermId;
    this.#apply({ text: `the start of leadership term ${termId}`, termId }, ({ service }) =>
      service.onNewLeadershipTermEvent?.(event),
    );
  }

  onTakeSnapshot(publication: ExclusivePublication): void {
    this.#check('onTakeSnapshot', () =>
      this.#call(this.#running, ({ service }) => service.onTakeSnapshot?.(publication)),
    );
    this.#checks.snapshotWriters[this.#memberId] = this.#code;
    this.snapshotCount++;
  }

  onRoleChange(role: ClusterRole): void {
    this.#check('onRoleChange', () => {
      const notify: Callback = ({ service }) => service.onRoleChange?.(role);
      // No real snapshot precedes the first leadership term, in which a service may set itself up.
      const state = (): Uint8Array[] => (this.#copy === undefined ? [] : this.#stateOf(this.#running));
      const before = state();
      this.#call(this.#running, notify);
      this.#checkRoleChange(before, state());
      if (this.#copy !== undefined) {
        this.#call(this.#copy, notify);
      }
    });
  }

  onTerminate(): void {
    this.#check('onTerminate', () => {
      this.#call(this.#running, terminate);
      this.#endCopy();
    });
  }

  get #name(): string {
    return `member ${this.#memberId} (${this.#cluster.role === ClusterRole.LEADER ? 'leader' : 'follower'})`;
  }

  #startFromOtherCode(writer: Code, start: Callback): void {
    try {
      this.#call(this.#running, start);
    } catch (error) {
      throw new InvariantError(
        `${this.#code.name} cannot load the snapshot of ${writer.name}: ${messageOf(error)}\n` +
          'Make onStart read both formats. To be able to go back, deploy code that reads a new format before code that writes it.',
        { cause: (error as Error).cause },
      );
    }
    if (this.#checks.snapshots !== undefined) {
      const entries = this.#checks.log.entries.filter(({ position }) => position <= this.#cluster.logPosition);
      checkKeptState(entries, writer, this.#code, this.#checks.show, (state) => {
        const copy = this.#instanceOf(this.#code.newService());
        const loaded = this.#step(copy, startFrom(state)).state;
        this.#call(copy, terminate);
        return loaded;
      });
    }
  }

  #apply(event: Omit<Entry, 'position' | 'timestamp'>, callback: Callback): void {
    this.#check(event.text, () => {
      const { logPosition: position, time: timestamp, role } = this.#cluster;
      const behavior = this.#step(this.#running, callback);
      behavior.knowsRole ||= this.service.onRoleChange !== undefined;
      const entry: Entry = { ...event, position, timestamp };
      const isLeader = role === ClusterRole.LEADER;
      const isReplay = position <= this.#replayEnd;
      this.#checks.log.add(entry, { name: this.#name, code: this.#code, behavior, isLeader, isReplay });
      this.#checkInvariant();
      if (this.#copy !== undefined) {
        this.#checkCopy(findDifference(WITH_COPY, behavior, this.#step(this.#copy, callback)));
      }
      if (this.#checks.snapshots !== undefined) {
        if (this.#checks.isAlone && isLeader && behavior.knowsRole) {
          this.#checkAsFollower(entry, behavior, callback);
        }
        this.#restoreCopy(behavior.state);
      }
    });
  }

  /** Lets a copy take the place of the follower that a cluster of one member lacks. */
  #checkAsFollower(entry: Entry, ofLeader: Behavior, callback: Callback): void {
    if (this.#state !== undefined && ofLeader.requests.length > 0) {
      const follower = this.#instanceOf(this.#code.newService(), true);
      this.#call(follower, startFrom(this.#state));
      const behavior = this.#call(follower, callback);
      this.#call(follower, terminate);
      checkFollower(entry, [this.#name, 'a follower'], ofLeader, behavior);
    }
  }

  #step(instance: Instance, callback: Callback): Behavior {
    const behavior = this.#call(instance, callback);
    behavior.state = this.#stateOf(instance);
    return behavior;
  }

  #restoreCopy(state: readonly Uint8Array[]): void {
    this.#endCopy();
    const copy = this.#instanceOf(this.#code.newService());
    this.#copy = copy;
    this.#state = state;
    const started = this.#step(copy, startFrom(state));
    this.#checkCopy(findStateDifference(WITH_COPY, state, started.state, this.#checks.show));
    const { role } = this.#cluster;
    if (role !== ClusterRole.FOLLOWER && this.service.onRoleChange !== undefined) {
      this.#checkRoleChange(state, this.#step(copy, ({ service }) => service.onRoleChange?.(role)).state);
    }
  }

  #endCopy(): void {
    if (this.#copy !== undefined) {
      this.#call(this.#copy, terminate);
    }
  }

  #checkCopy(difference: string | undefined): void {
    if (difference !== undefined) {
      throw new InvariantError(
        `state is missing from the snapshot, as seen at ${this.#place}:\n${difference}\n` +
          'Write every field in onTakeSnapshot and read it in onStart. If you do, look for a module variable or an unguarded clock.',
      );
    }
  }

  #checkRoleChange(before: readonly Uint8Array[], after: readonly Uint8Array[]): void {
    const difference = findStateDifference(['before, the service', 'afterwards, it'], before, after, this.#checks.show);
    if (difference !== undefined) {
      throw new InvariantError(
        `onRoleChange changes the state of ${this.#name} at log position ${this.#cluster.logPosition}:\n${difference}\n` +
          'The state must not depend on the role. Use onNewLeadershipTermEvent, which all members run at the same position.',
      );
    }
  }

  #checkInvariant(): void {
    try {
      if (refusePromise(this.#checks.invariant(this.service)) === false) {
        throw new InvariantError('it returned false');
      }
    } catch (cause) {
      throw new InvariantError(`the invariant fails at ${this.#place}: ${messageOf(cause)}`, { cause });
    }
  }

  #stateOf(instance: Instance): Uint8Array[] {
    return (
      this.#checks.snapshots?.take((publication, idle) =>
        this.#call(instance, ({ service }) => service.onTakeSnapshot?.(publication), idle),
      ) ?? []
    );
  }

  #instanceOf(service: Service, isOtherFollower = false): Instance {
    return {
      service: this.#checks.determinismGuard ? guardedService(service) : service,
      recorder: new ClusterRecorder(this.#cluster, this.#checks.show, isOtherFollower),
    };
  }

  #call(instance: Instance, callback: Callback, idleInSnapshot?: () => void): Behavior {
    const isCopy = instance !== this.#running;
    const refusal = lastRefusal();
    try {
      const behavior = instance.recorder.record(
        () => refusePromise(callback(instance)),
        idleInSnapshot ?? (isCopy ? () => {} : undefined),
      );
      if (lastRefusal() !== refusal) {
        throw lastRefusal();
      }
      return behavior;
    } catch (cause) {
      const who = isCopy ? 'a copy of the service, restored from its snapshot,' : `the service of ${this.#name}`;
      const when = idleInSnapshot === undefined ? 'at' : 'in onTakeSnapshot after';
      throw new InvariantError(`${who} fails ${when} ${this.#place}: ${messageOf(cause)}`, { cause });
    }
  }

  /** Makes an error fail the test. The container would log it and continue. */
  #check(text: string, action: () => void): void {
    if (this.#hasFailed) {
      return;
    }
    this.#place = `log position ${this.#cluster.logPosition}, ${text}`;
    try {
      action();
      this.position = this.#cluster.logPosition;
    } catch (error) {
      this.#hasFailed = true;
      this.#checks.fail(error);
    }
  }
}

function startFrom(state: readonly Uint8Array[] | 'none'): Callback {
  return ({ service, recorder }) => service.onStart?.(recorder.cluster, state === 'none' ? undefined : imageOf(state));
}

function terminate({ service, recorder }: Instance): unknown {
  return service.onTerminate?.(recorder.cluster);
}

function refusePromise(result: unknown): unknown {
  if (result instanceof Promise) {
    result.catch(() => {});
    throw new AeronError('ASYNC_CALLBACK', 'it returned a promise, which nothing waits for: callbacks cannot be async');
  }
  return result;
}
