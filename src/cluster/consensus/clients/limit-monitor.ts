import { type AtomicCounter, SECOND_NS } from '../../../agrona/internal.ts';
import { ConsensusModuleState, type Hold, LIMITS, type Limit } from '../../protocol/mod.ts';
import type { MemberView } from '../member/member-view.ts';

/** The time for which a verdict stands, so that a tool which looks once sees more than one moment. */
const PERIOD_NS = 5 * SECOND_NS;
/** Half the share of its time for which `AppendLimit` lets a leader wait for a minority, so that this is named too. */
const MIN_SHARE = 0.1;
const NONE = LIMITS.indexOf('none');
const SERVICE = LIMITS.indexOf('service');

export interface LimitMonitorParts {
  readonly core: Pick<MemberView, 'isInElection' | 'isLeader' | 'state'> & { readonly intakeLimit: Limit };
  readonly clients: { readonly hold: Hold };
  readonly progress: { readonly isServiceBehind: boolean };
  readonly recording: { readonly position: number };
  readonly counters: Readonly<Record<'commitPosition' | 'limit' | 'overloaded', AtomicCounter>>;
}

/**
 * Publishes the limit that binds a leader, as FoundationDB's Ratekeeper does. Nothing in the cluster acts on the result.
 *
 * It samples the reason for which calls wait, so calls pay nothing for it. If they have waited for enough of a period, it names
 * the reason with the most time. An overloaded leader that holds nothing back is limited by its service: its clients keep the queue.
 */
export class LimitMonitor {
  readonly #p: LimitMonitorParts;
  /** The time in this period, by index in `LIMITS`. */
  readonly #timesNs = new Float64Array(LIMITS.length);
  #elapsedNs = 0;
  #sampledNs = 0;
  #verdict = NONE;
  #isLeading = false;

  constructor(parts: LimitMonitorParts) {
    this.#p = parts;
  }

  /** Call this many times a second. */
  poll(nowNs: number): void {
    const { core, counters } = this.#p;
    const wasLeading = this.#isLeading;
    this.#isLeading = core.isLeader && !core.isInElection;
    if (this.#isLeading && wasLeading) {
      this.#add(this.#sample(), nowNs - this.#sampledNs);
      const isFull = this.#verdict === NONE && counters.overloaded.getPlain() === 1;
      counters.limit.setRelease(isFull ? SERVICE : this.#verdict);
    } else if (wasLeading) {
      this.#beginPeriod(NONE);
      counters.limit.setRelease(NONE);
    }
    this.#sampledNs = nowNs;
  }

  #sample(): Limit {
    const { clients, core } = this.#p;
    // Ingress is not read in these states, so it is unknown whether calls wait.
    if (core.state === ConsensusModuleState.SNAPSHOT) {
      return 'snapshot';
    }
    if (core.state !== ConsensusModuleState.ACTIVE) {
      return core.state === ConsensusModuleState.SUSPENDED ? 'suspension' : 'none';
    }
    const { intakeLimit } = core;
    const hold = intakeLimit === 'none' ? clients.hold : intakeLimit;
    if (hold === 'pipeline') {
      return this.#slowestStage();
    }
    return hold === 'turn' ? 'none' : hold;
  }

  /** The last stage that has work: the service, the followers with what the leader has recorded, or else the leader's disk. */
  #slowestStage(): Limit {
    const { counters, progress, recording } = this.#p;
    if (progress.isServiceBehind) {
      return 'service';
    }
    return counters.commitPosition.getPlain() < recording.position ? 'replication' : 'disk';
  }

  #add(limit: Limit, elapsedNs: number): void {
    const timesNs = this.#timesNs;
    timesNs[LIMITS.indexOf(limit)]! += elapsedNs;
    this.#elapsedNs += elapsedNs;
    if (this.#elapsedNs < PERIOD_NS) {
      return;
    }
    let longest = SERVICE;
    for (let index = SERVICE; index < timesNs.length; index++) {
      longest = timesNs[index]! > timesNs[longest]! ? index : longest;
    }
    this.#beginPeriod(timesNs[NONE]! <= (1 - MIN_SHARE) * this.#elapsedNs ? longest : NONE);
  }

  #beginPeriod(verdict: number): void {
    this.#verdict = verdict;
    this.#elapsedNs = 0;
    this.#timesNs.fill(0);
  }
}
