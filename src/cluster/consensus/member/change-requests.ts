import { type AtomicBuffer, NULL_VALUE } from '../../../agrona/internal.ts';
import {
  ChangeKind,
  type ChangeRequestDecoder,
  ChangeResponseEncoder,
  ChangeStatus,
  MessageHeaderEncoder,
} from '../../codecs/mod.ts';
import { ClusterError } from '../../protocol/mod.ts';
import type { ChangeEnded } from '../core/actions.ts';
import type { Change, ConsensusEvent } from '../core/events.ts';
import type { MemberView } from './member-view.ts';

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
  #last: { readonly id: bigint | undefined; readonly answer: ChangeAnswer } | undefined;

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
    const { isInElection, isLeader, leaderMemberId, memberId } = this.#view;
    if (id !== undefined && this.#last?.id === id) {
      return this.#last.answer;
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
    return { status: 'UNDER_WAY', text: describe(change) };
  }

  /** Passes a new request to the core. Returns the amount of work done. */
  poll(): number {
    if (!this.isDue) {
      return 0;
    }
    this.#isStarted = true;
    this.#step(this.#current!.change);
    return 1;
  }

  onEnded({ status, text }: ChangeEnded): void {
    const request = this.#current;
    this.#current = undefined;
    if (request !== undefined) {
      // This member may lead again when the request is repeated.
      this.#last = status === 'NOT_LEADER' ? undefined : { id: request.id, answer: { status, text } };
      request.onEnd?.({ status, text });
    }
  }
}

function describe({ memberId }: Change): string {
  return `the leadership is handed to ${memberId === NULL_VALUE ? 'another member' : `member ${memberId}`}`;
}

/** @throws ClusterError MALFORMED_MESSAGE */
export function readChange(request: ChangeRequestDecoder): Change {
  if (request.kind() !== ChangeKind.HAND_OVER) {
    throw new ClusterError('MALFORMED_MESSAGE', `a change of kind ${request.kind()} is unknown to this release`);
  }
  return { type: 'handOver', memberId: request.memberId() };
}

/** Encodes an answer at the beginning of a buffer. Returns its length without the message header. */
export function encodeChangeAnswer(buffer: AtomicBuffer, correlationId: bigint, answer: ChangeAnswer): number {
  return new ChangeResponseEncoder()
    .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
    .correlationId(correlationId)
    .status(ChangeStatus[answer.status])
    .text(answer.text)
    .encodedLength();
}
