import { NULL_VALUE, printable, SECOND_NS } from '../../../agrona/internal.ts';
import type { ChangeEnded } from '../core/actions.ts';
import type { Change, ConsensusEvent } from '../core/events.ts';
import type { MemberView } from './member-view.ts';

/** The addition or the removal of a member is abandoned when it has not been requested again for this long. */
const PATIENCE_NS = 5 * SECOND_NS;
/** The maximum length of the endpoints of a member. */
const MAX_ENDPOINTS_LENGTH = 2048;
/** The number of answers that are kept for requests that are repeated. Several operators may ask in turn. */
const KEPT_ANSWERS = 64;

/** How far a change has got, with its result, the reason of a refusal, or what it waits for. */
export interface ChangeAnswer {
  readonly status: ChangeEnded['status'] | 'UNDER_WAY';
  readonly text: string;
}

interface Request {
  readonly id: bigint | undefined;
  readonly change: Change;
  readonly onEnd: ((answer: ChangeAnswer) => void) | undefined;
}

/**
 * The changes that operators ask this member for, one at a time. A request is repeated with the same id until it has
 * ended, and each repetition is answered at once. So nobody has to stay connected while leaders change.
 */
export class ChangeRequests {
  readonly #view: MemberView;
  readonly #step: (event: ConsensusEvent) => void;
  #current: Request | undefined;
  #isStarted = false;
  /** The answers to the requests that have ended last, by their ids, oldest first. */
  readonly #answers = new Map<bigint, ChangeAnswer>();
  #timeOfLastRequestNs = 0;

  constructor(view: MemberView, step: (event: ConsensusEvent) => void) {
    this.#view = view;
    this.#step = step;
  }

  /** Whether a request waits for `poll`. */
  get isDue(): boolean {
    return this.#current !== undefined && !this.#isStarted;
  }

  /**
   * Notes a request, which begins in the next duty cycle.
   * @param id undefined for a request that is not repeated
   * @param onEnd called with the last answer, if this one is UNDER_WAY
   */
  ask(id: bigint | undefined, change: Change, onEnd?: (answer: ChangeAnswer) => void): ChangeAnswer {
    const { isInElection, isLeader, leaderMemberId, memberId, nowNs } = this.#view;
    if (change.type === 'addMember' && change.endpoints.length > MAX_ENDPOINTS_LENGTH) {
      return { status: 'REFUSED', text: `the endpoints have more than ${MAX_ENDPOINTS_LENGTH} characters` };
    }
    if (id !== undefined && this.#answers.has(id)) {
      return this.#answers.get(id)!;
    }
    if (id !== undefined && this.#current?.id !== undefined && describe(this.#current.change) === describe(change)) {
      // The operator has begun the same change again.
      this.#current = { ...this.#current, id };
    }
    if (id === undefined || this.#current?.id !== id) {
      if (isInElection || !isLeader) {
        const instead = isInElection ? 'it is in an election' : `member ${leaderMemberId} does`;
        return { status: 'NOT_LEADER', text: `member ${memberId} does not lead: ${instead}` };
      }
      if (this.#current !== undefined) {
        return { status: 'REFUSED', text: `another change is under way: ${describe(this.#current.change)}` };
      }
      this.#current = { id, change, onEnd };
      this.#isStarted = false;
    }
    this.#timeOfLastRequestNs = nowNs;
    return { status: 'UNDER_WAY', text: this.#view.changeProgress || describe(change) };
  }

  /** Passes a new request to the core. Returns the amount of work done. */
  poll(): number {
    if (!this.isDue) {
      if (this.#current !== undefined && this.#view.nowNs - this.#timeOfLastRequestNs > PATIENCE_NS) {
        this.#step({ type: 'changeAbandoned', reason: 'the change was not requested again in time' });
      }
      return 0;
    }
    this.#isStarted = true;
    this.#step(this.#current!.change);
    return 1;
  }

  onEnded({ status, text }: ChangeEnded): void {
    const request = this.#current;
    if (request !== undefined && this.#isStarted) {
      this.#current = undefined;
      // This member may lead again when the request is repeated.
      if (request.id !== undefined && status !== 'NOT_LEADER') {
        this.#answers.set(request.id, { status, text });
      }
      if (this.#answers.size > KEPT_ANSWERS) {
        this.#answers.delete(this.#answers.keys().next().value!);
      }
      request.onEnd?.({ status, text });
    }
  }
}

function describe(change: Change): string {
  const member = change.memberId === NULL_VALUE ? 'another member' : `member ${change.memberId}`;
  if (change.type === 'handOver') {
    return `the leadership is handed to ${member}`;
  }
  return change.type === 'addMember' ? `${member} is added at ${printable(change.endpoints)}` : `${member} is removed`;
}
