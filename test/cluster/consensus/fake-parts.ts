import assert from 'node:assert/strict';
import {
  AtomicBuffer,
  AtomicCounter,
  MILLISECOND_NS,
  type Procedure,
  SECOND_NS,
} from '../../../src/agrona/internal.ts';
import { createContext } from '../../../src/cluster/consensus/context.ts';
import { MemberFailures } from '../../../src/cluster/consensus/member/failures.ts';
import { ModuleState } from '../../../src/cluster/consensus/member/module-state.ts';
import { ProcedureQueue } from '../../../src/cluster/consensus/member/procedure-queue.ts';
import { Roster } from '../../../src/cluster/consensus/member/roster.ts';
import type { ConsensusModuleOptions } from '../../../src/cluster/consensus/options.ts';
import { ConsensusModuleState } from '../../../src/cluster/protocol/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';
import { SimulatedWorld } from '../../../src/simulation/mod.ts';

export const THREE_MEMBERS = '0,a:1,a:2,a:3,a:4,a:5|1,b:1,b:2,b:3,b:4,b:5|2,c:1,c:2,c:3,c:4,c:5';
export const ONE_MEMBER = '0,a:1,a:2,a:3,a:4,a:5';

type Method = (...values: never[]) => unknown;

/** Notes what a component asks of its neighbours: each call as its name and arguments, events for the core as they are. */
export class Calls {
  readonly #made: unknown[] = [];
  readonly step = (event: object): void => void this.#made.push({ ...event });
  readonly report = (error: unknown): void => void this.#made.push((error as Error).message);

  /** @param result what each call returns, or a function that computes it */
  method(name: string, result?: unknown): Method {
    return (...values) => {
      this.#made.push([name, ...values.filter((value) => typeof value !== 'function')]);
      return typeof result === 'function' ? result(...values) : result;
    };
  }

  /** A neighbour with methods that have these results. */
  part<Name extends string>(part: string, results: Record<Name, unknown>): Record<Name, Method> {
    const methods = Object.entries(results).map(([name, result]) => [name, this.method(`${part}.${name}`, result)]);
    return Object.fromEntries(methods);
  }

  /** Returns the calls since the last time. */
  take(): unknown[] {
    return this.#made.splice(0);
  }

  /** Checks all calls since the last time. A pattern stands for a reported error. */
  expect(...expected: unknown[]): void {
    const made = this.take().map((call, i) => {
      const pattern = expected[i];
      return pattern instanceof RegExp && typeof call === 'string' && pattern.test(call) ? pattern : call;
    });
    assert.deepEqual(made, expected);
  }
}

/** A clock that the test sets. */
class ManualClock {
  nowNs = 100 * SECOND_NS;
  readonly nanoTime = () => this.nowNs;
  readonly epochTimeMs = () => Math.floor(this.nowNs / MILLISECOND_NS);
  readonly epochTimeNs = () => BigInt(this.nowNs);
}

/** The parts that all components share, for member 0 of three, which leads in term 5. */
export function fakeBase(options: ConsensusModuleOptions = {}) {
  const calls = new Calls();
  const { report, step } = calls;
  const clock = new ManualClock();
  const machine = new SimulatedWorld({ seed: 1 }).host('a', { addresses: ['10.0.0.1'] }).process('module').platform;
  const { environment, files, network, random } = machine;
  const platform = { environment, files, network, random, clock, park() {} } as unknown as Platform;
  files.makeDirectories('/cluster');
  const context = createContext({
    platform,
    clusterDir: '/cluster',
    clusterMembers: THREE_MEMBERS,
    ingressChannel: 'aeron:udp',
    replicationChannel: 'aeron:udp?endpoint=a:0',
    ...options,
  });
  const state = new ModuleState(0, newCounter(), undefined);
  state.set(ConsensusModuleState.ACTIVE, 'started');
  const view = {
    memberId: 0,
    isLeader: true,
    isInElection: false,
    leadershipTermId: 5,
    leaderMemberId: 0,
    ingressEndpoints: '0=a:1',
    changeProgress: '',
    intake: 'take',
    isSnapshotDue: false,
    offersCopies: true,
    time: 777n,
    get state() {
      return state.value;
    },
    get nowNs() {
      return clock.nowNs;
    },
  };
  const proxy = { terminationPosition: () => true };
  const failures = new MemberFailures({ report, clusterDir: '/cluster', recording: { requestId: 99 }, proxy, state });
  const roster = new Roster(context, report);
  return {
    calls,
    clock,
    context,
    failures,
    files,
    platform,
    report,
    roster,
    state,
    step,
    view,
    procedures: new ProcedureQueue(),
    background: new ProcedureQueue(),
  };
}

export function newCounter(value = 0): AtomicCounter {
  const counter = new AtomicCounter(AtomicBuffer.allocate(128), 0);
  counter.set(value);
  return counter;
}

/** A method that fails. */
export function throwing(error: unknown): () => never {
  return () => {
    throw error;
  };
}

/** A procedure that does its work in its first step. */
export function* doing<T>(work: () => T): Procedure<T> {
  yield* [];
  return work();
}

/** Runs a procedure that has nothing to wait for. Returns its result. */
export function finish<T>(procedure: Procedure<T>): T {
  for (let i = 0; i < 1000; i++) {
    const step = procedure.next();
    if (step.done === true) {
      return step.value;
    }
  }
  assert.fail('the procedure is still waiting');
}

/** Runs a procedure until it has to wait. */
export function waiting<T>(procedure: Procedure<T>): Procedure<T> {
  for (let i = 0; i < 20; i++) {
    assert.equal(procedure.next().done, false, 'the procedure has ended');
  }
  return procedure;
}

/** Checks that a procedure waits for the whole of a duration, which has passed afterwards. */
export function waitingFor<T>(clock: ManualClock, durationNs: number, procedure: Procedure<T>): Procedure<T> {
  waiting(procedure);
  clock.nowNs += durationNs - 1;
  waiting(procedure);
  clock.nowNs++;
  return procedure;
}

/** Runs all procedures of a queue to their end. */
export function drain(queue: ProcedureQueue): void {
  for (let i = 0; i < 100 && !queue.isEmpty; i++) {
    queue.step();
  }
  assert(queue.isEmpty);
}
