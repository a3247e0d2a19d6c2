import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AtomicCounter, Procedure } from '../../../../src/agrona/mod.ts';
import { MessageHeaderDecoder, TimerDecoder } from '../../../../src/cluster/codecs/mod.ts';
import { ServiceHandler } from '../../../../src/cluster/consensus/handlers/service-handler.ts';
import { ChangeRequests } from '../../../../src/cluster/consensus/member/change-requests.ts';
import { ModuleState } from '../../../../src/cluster/consensus/member/module-state.ts';
import { ProcedureQueue } from '../../../../src/cluster/consensus/member/procedure-queue.ts';
import { Roster } from '../../../../src/cluster/consensus/member/roster.ts';
import { ReplicatedState } from '../../../../src/cluster/consensus/replicated/replicated-state.ts';
import type { ServiceAck } from '../../../../src/cluster/consensus/services/service-acks.ts';
import type { JoinLog } from '../../../../src/cluster/consensus/services/service-proxy.ts';
import { Services } from '../../../../src/cluster/consensus/services/services.ts';
import type { OpenSnapshot } from '../../../../src/cluster/consensus/snapshots/snapshot-encoder.ts';
import { SnapshotTaker } from '../../../../src/cluster/consensus/snapshots/snapshot-taker.ts';
import { ConsensusModuleState } from '../../../../src/cluster/protocol/mod.ts';
import { SessionsUnderTest } from '../clients/session-fakes.ts';
import { contextOfThree, FakeView } from '../fake-member.ts';

const { ACTIVE } = ConsensusModuleState;
const FAILED = -1;

/** A follower that is taking a snapshot, with one service. */
class FollowerInSnapshot {
  readonly errors: string[] = [];
  /** The ids of the timers in the snapshot that was recorded. */
  readonly recordedTimers: bigint[] = [];
  readonly procedures = new ProcedureQueue();
  readonly state = new ModuleState(0, { isClosed: true } as AtomicCounter, undefined);
  readonly services: Services;
  readonly handler: ServiceHandler;
  #ackId = 0;

  constructor() {
    const { state } = this;
    const context = contextOfThree();
    const report = (error: unknown) => this.errors.push((error as Error).message);
    const proxy = { joinLog: () => {}, terminationPosition: () => true };
    this.services = new Services({
      serviceCount: 1,
      proxy,
      clock: context.platform.clock,
      report,
      lateAfterNs: 10_000_000_000,
      onLateStart: () => {},
      onLateJoin: () => {},
    });
    const { sessions } = new SessionsUnderTest();
    const common = {
      view: new FakeView(state),
      context,
      state,
      services: this.services,
      replicated: new ReplicatedState(sessions.table, 1),
      sessions,
      step: () => {},
      report,
    };
    const snapshots = new SnapshotTaker({
      ...common,
      controlToggle: { set: () => {}, compareAndSet: () => true },
      duration: { begin: () => {}, end: () => {} },
      record: ({ acks }, open) => this.#record(acks, open),
      discard: function* () {},
      procedures: this.procedures,
      background: this.procedures,
      failures: { report, terminate: assert.fail, terminateWithoutStorage: () => {} },
    });
    this.handler = new ServiceHandler({
      ...common,
      proxy: { clusterMembersResponse: () => {}, clusterMembersExtendedResponse: () => {}, changeResponse: () => {} },
      changes: new ChangeRequests(common.view, common.step),
      roster: new Roster(common.context, report),
      snapshots,
      events: undefined,
    });
    snapshots.begin('test', 0);
  }

  ack(logPosition: number, relevantId: number): void {
    this.handler.onServiceAck({ logPosition, timestamp: 0n, ackId: this.#ackId++, relevantId, serviceId: 0 });
  }

  *#record([ack]: readonly ServiceAck[], open: OpenSnapshot): Procedure<void> {
    assert.notEqual(ack!.relevantId, FAILED, 'a snapshot without that of the service');
    const { buffer, ends } = open.end([]);
    const timer = new TimerDecoder();
    for (const begin of [0, ...ends.slice(0, -1)]) {
      if (timer.wrapAndApplyHeader(buffer, begin, new MessageHeaderDecoder())) {
        this.recordedTimers.push(timer.correlationId());
      }
    }
    yield;
  }
}

describe('acks of services during a snapshot', () => {
  it('are counted first for the snapshot, and then for the log to join', () => {
    const follower = new FollowerInSnapshot();
    const join = follower.services.join({ logPosition: 64 } as JoinLog, () => false);
    join.next();
    follower.ack(64, FAILED);
    assert.deepEqual(follower.errors, ['WARN - service=0 failed to take snapshot']);
    assert.equal(join.next().done, false);
    follower.ack(64, FAILED);
    assert.equal(join.next().done, true);
    follower.procedures.step();
    assert.equal(follower.state.is(ACTIVE), true);
    assert.equal(follower.errors.length, 1);
  });

  it('decide which timers the snapshot contains: those scheduled and not cancelled before', () => {
    const follower = new FollowerInSnapshot();
    const { handler } = follower;
    handler.onScheduleTimer(1n, 100n);
    handler.onScheduleTimer(2n, 100n);
    handler.onCancelTimer(2n);
    follower.ack(64, 5);
    handler.onScheduleTimer(3n, 100n);
    follower.procedures.step();
    assert.deepEqual(follower.recordedTimers, [1n]);
  });

  it('let the member continue when an election cancels the snapshot', () => {
    const follower = new FollowerInSnapshot();
    follower.ack(64, FAILED);
    follower.procedures.clear();
    assert.equal(follower.state.is(ACTIVE), true);
  });
});
