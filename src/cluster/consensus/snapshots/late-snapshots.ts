import { type ErrorHandler, formatDuration, SECOND_NS } from '../../../agrona/internal.ts';
import { ClusterEvent } from '../../protocol/mod.ts';
import type { ServiceLog } from '../log/service-log.ts';
import type { Services } from '../services/services.ts';

const LATE_AFTER_NS: number = 10 * SECOND_NS;
/** The tools take a warning for current as long as it is repeated. */
const REPEAT_INTERVAL_NS: number = 60 * SECOND_NS;

/** Names the services that a snapshot is waiting for. Those that still apply the log before it are not late. */
export class LateSnapshots {
  readonly #services: Services;
  readonly #serviceLog: ServiceLog;
  readonly #report: ErrorHandler;
  /** Undefined while no snapshot waits. */
  #deadlineNs: number | undefined;
  #position: number = 0;

  constructor(services: Services, serviceLog: ServiceLog, report: ErrorHandler) {
    this.#services = services;
    this.#serviceLog = serviceLog;
    this.#report = report;
  }

  /** Called in every duty cycle. */
  check(nowNs: number, isWaiting: boolean): void {
    if (!isWaiting) {
      this.#deadlineNs = undefined;
      return;
    }
    const { position } = this.#serviceLog;
    if (this.#deadlineNs === undefined || position !== this.#position) {
      this.#position = position;
      this.#deadlineNs = nowNs + LATE_AFTER_NS;
    } else if (nowNs >= this.#deadlineNs) {
      this.#deadlineNs = nowNs + REPEAT_INTERVAL_NS;
      this.#report(
        new ClusterEvent(
          `service=${this.#services.missing.join(',')} has not finished its snapshot within ${formatDuration(LATE_AFTER_NS)}:` +
            ' this member waits for it. Unless its state is large, see its output and error log',
        ),
      );
    }
  }
}
