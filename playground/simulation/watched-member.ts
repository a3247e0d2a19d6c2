import { ElectionState } from '../../src/cluster/protocol/mod.ts';
import { show } from '../../src/kit/encoding/mod.ts';
import { KitService } from '../../src/kit/host/mod.ts';
import type { SimulatedMember } from '../../src/simulation/simulated-member.ts';
import type { MemberView, Role } from '../report.ts';
import { LogReader } from './log-reader.ts';

/** The kit's service, with a look at its state. */
export class ShownService extends KitService {
  #shown = { hash: Number.NaN, text: '' };

  get stateText(): string {
    // The core exists once the container has started the service.
    const state = this.upgrade?.core?.state;
    if (state !== undefined && state.hash !== this.#shown.hash) {
      this.#shown = { hash: state.hash, text: show(state.raw) };
    }
    return this.#shown.text;
  }
}

/** Tells what a member looks like, from its counters, its files and its service. */
export class WatchedMember {
  readonly #member: SimulatedMember;
  readonly #log: LogReader;
  #view: MemberView | undefined;

  constructor(member: SimulatedMember) {
    this.#member = member;
    this.#log = new LogReader(member);
  }

  /** Returns the same object as before while nothing has changed. */
  look(service: ShownService): MemberView {
    const role = roleOf(this.#member);
    const view = { role, state: role === 'dead' ? '' : service.stateText, log: this.#log.read() };
    if (JSON.stringify(view) !== JSON.stringify(this.#view)) {
      this.#view = view;
    }
    return this.#view!;
  }
}

function roleOf(member: SimulatedMember): Role {
  if (!member.isRunning) {
    return member.isBusy ? 'paused' : 'dead';
  }
  const state = member.electionState ?? ElectionState.INIT;
  if (state === ElectionState.CLOSED) {
    return member.isLeader ? 'leader' : 'follower';
  }
  if (state >= ElectionState.FOLLOWER_LOG_REPLICATION) {
    return 'joining';
  }
  if (state >= ElectionState.LEADER_LOG_REPLICATION) {
    return 'elected';
  }
  return state === ElectionState.CANDIDATE_BALLOT ? 'candidate' : 'electing';
}
