import type { AtomicBuffer } from '../../agrona/internal.ts';
import {
  MessageHeaderDecoder,
  NewLeadershipTermEventDecoder,
  ScheduleTimerDecoder,
  SessionMessageHeaderDecoder,
  TimerEventDecoder,
} from '../../cluster/codecs/mod.ts';

const header = new MessageHeaderDecoder();
const event = new TimerEventDecoder();
const schedule = new ScheduleTimerDecoder();
const newTerm = new NewLeadershipTermEventDecoder();
const message = new SessionMessageHeaderDecoder();

/** How the requests of a service compare with the timers that have expired in its log. */
export interface TimerReport {
  checkedCount: number;
  /** Timers that may be from before the replay. */
  uncheckedCount: number;
  /** The messages that the service has offered to the cluster. */
  offerCount: number;
  /** The first timer that the service has not scheduled, or only for a later time. */
  difference?: { readonly id: bigint; readonly time: bigint; readonly deadline: bigint | undefined };
}

/** A replay gets the timers of the log whatever the service has scheduled, so no other check notices a wrong one. */
export class TimerCheck {
  readonly report: TimerReport = { checkedCount: 0, uncheckedCount: 0, offerCount: 0 };
  readonly #isComplete: boolean;
  readonly #known = new Set<bigint>();
  /** The earliest since the last expiry. Cancelling or moving a timer may come too late, so neither counts. */
  readonly #deadlines = new Map<bigint, bigint>();

  /** @param isComplete whether the replay begins with the log */
  constructor(isComplete: boolean) {
    this.#isComplete = isComplete;
  }

  onOutput(buffer: AtomicBuffer, offset: number): void {
    if (schedule.wrapAndApplyHeader(buffer, offset, header)) {
      const [id, deadline] = [schedule.correlationId(), schedule.deadline()];
      const earlier = this.#deadlines.get(id) ?? deadline;
      this.#deadlines.set(id, earlier < deadline ? earlier : deadline);
      this.#known.add(id);
    } else if (message.wrapAndApplyHeader(buffer, offset, header)) {
      this.report.offerCount++;
    }
  }

  /** Called before the service gets a frame. */
  onEntry(entry: AtomicBuffer): void {
    if (entry.capacity < MessageHeaderDecoder.ENCODED_LENGTH + TimerEventDecoder.BLOCK_LENGTH) {
      return;
    }
    if (newTerm.wrapAndApplyHeader(entry, 0, header)) {
      this.#deadlines.clear(); // A new leader of Java may repeat a timer that was moved.
    } else if (event.wrapAndApplyHeader(entry, 0, header)) {
      const [id, time] = [event.correlationId(), event.timestamp()];
      const deadline = this.#deadlines.get(id);
      this.#deadlines.delete(id);
      if (!this.#isComplete && !this.#known.has(id)) {
        this.report.uncheckedCount++;
      } else if (this.#known.has(id) && (deadline ?? time) <= time) {
        this.report.checkedCount++;
      } else {
        this.report.difference ??= { id, time, deadline };
      }
    }
  }
}
