import { AeronError } from '../../platform/mod.ts';
import type { Report } from '../../threads/mod.ts';
import { runSql, type SqlRequest, type SqlResult } from '../sql/mod.ts';
import { type TextChunk, type TextOptions, tableText } from '../transfer/mod.ts';
import type { Code } from './code.ts';
import { look } from './look.ts';
import { MemberLog } from './member-log.ts';
import { Replay } from './replay.ts';
import type { LookOptions, Moment, Page, Progress } from './results.ts';

/** The state of a service at a moment, which can move to the end of the log. */
export class StateReader implements Disposable {
  at: Moment;
  readonly #code: Code;
  #log: MemberLog;
  /** Undefined after a failure, which may have left the state between two calls of a message. */
  #replay: Replay | undefined;

  /** @throws as `Replay` */
  constructor(log: MemberLog, code: Code, at: Moment, report: Report<Progress>) {
    this.#log = log;
    this.#code = code;
    this.at = at;
    this.#moveTo(at, report);
  }

  /** @throws AeronError INVALID_STATE_PATH, UNKNOWN_STATE_PATH; as `Replay` */
  look(path: string, options: LookOptions, report: Report<Progress>): Page {
    const { service } = this.#replay ?? this.#moveTo(this.at, report);
    return look(this.#code.values, service.state, path, this.at, options);
  }

  /** @throws AeronError SQL_FAILED; as `Replay` */
  sql(request: SqlRequest, report: Report<Progress>): Promise<SqlResult> {
    const { service } = this.#replay ?? this.#moveTo(this.at, report);
    return runSql(service.state, this.#code.values.hidden, request);
  }

  tableText(options: TextOptions): Iterator<TextChunk> {
    return tableText(this.#replay!.service.state, this.#code.values.hidden, options);
  }

  /**
   * Applies what was committed since. It starts again from a snapshot if the member has purged the log in between.
   * @throws as `MemberLog` and `Replay`
   */
  follow(report: Report<Progress>): void {
    using log = new MemberLog(this.#log.platform, this.#log.directory);
    if (!log.isCommitted || (this.#log.isCommitted && log.last.position <= this.at.position)) {
      return;
    }
    if (!this.#log.isCommitted) {
      this[Symbol.dispose](); // An election may have replaced entries that it has applied.
    }
    this.#log = log;
    try {
      this.#moveTo(log.last, report);
    } catch (error) {
      if (!(AeronError.hasCode(error, 'LOG_PURGED') || AeronError.hasCode(error, 'DAMAGED_LOG'))) {
        throw error;
      }
      this.#moveTo(log.last, report);
    }
  }

  [Symbol.dispose](): void {
    this.#replay?.[Symbol.dispose]();
    this.#replay = undefined;
  }

  #moveTo(moment: Moment, report: Report<Progress>): Replay {
    try {
      this.#replay ??= new Replay(this.#log, this.#code, moment.position);
      const replay = this.#replay;
      const start = replay.position;
      replay.advance(moment.position, () =>
        report(() => ({ done: replay.position - start, total: moment.position - start })),
      );
      this.at = moment;
      return replay;
    } catch (error) {
      this[Symbol.dispose]();
      throw error;
    }
  }
}
