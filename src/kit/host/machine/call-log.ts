import { type LineSource, newServiceLog, type ServiceLines } from '../../../cluster/service/mod.ts';
import type { LogLine, ServiceLog } from '../../../platform/mod.ts';
import { type AnyService, isHidden } from '../../definition/mod.ts';
import { summaryOf, traceIdOf } from '../../encoding/mod.ts';
import type { TrackedState } from '../../state/mod.ts';
import type { CallObserver } from './call-observer.ts';
import type { CallRemarks } from './call-remarks.ts';
import type { LogEntry } from './handler-context.ts';
import { placeOf } from './skipped-calls.ts';

interface Logged {
  readonly service: AnyService;
  readonly state: TrackedState<unknown>;
  readonly observers: readonly CallObserver[];
  readonly remarks: CallRemarks;
}

/** Implements `ctx.log`. The leader writes the lines, as it sends the results. */
export class CallLog implements LineSource {
  readonly log: ServiceLog = newServiceLog(this);
  /** Undefined where nothing is written, as in a replay by a tool. */
  lines: ServiceLines | undefined = undefined;
  /** The number of commands, timers and outcomes that the current log entry has had. */
  callCount: number = 0;
  readonly #machine: Logged;
  #title: string | undefined = undefined;
  #entry: LogEntry | undefined = undefined;
  #isQuery = false;
  #isAdmitted = false;

  constructor(machine: Logged) {
    this.#machine = machine;
  }

  /** The id of the running command or timer, as `aeron history` lists it. */
  get callId(): string | undefined {
    return this.#isQuery ? undefined : placeOf(this.#entry!.position, this.callCount);
  }

  /** The id with the time of the call, by which a reader can tell a replayed failure from a new one. */
  get datedCallId(): string | undefined {
    return this.#isQuery ? undefined : `${this.callId} of ${new Date(this.#entry!.nowMs).toJSON()}`;
  }

  begin(title: string, entry: LogEntry, isQuery: boolean): void {
    this.#title = title;
    this.#entry = entry;
    this.#isQuery = isQuery;
  }

  admits(rank: number): boolean {
    this.#isAdmitted = this.#entry?.isLeader === true && this.lines?.admits(rank) === true;
    return this.#isAdmitted || this.#machine.observers.some(hearsLines);
  }

  write(read: Parameters<LineSource['write']>[0]): void {
    const { service, state, observers, remarks } = this.#machine;
    const rules = { replace: summarized, hides: (name: string): boolean => isHidden(service, name) };
    const traceId = remarks.trace && traceIdOf(remarks.trace);
    const line: LogLine = { ...state.peek(() => read(rules)), call: this.callId, handler: this.#title, traceId };
    if (this.#isAdmitted) {
      this.lines!.write(line);
    }
    for (const observer of observers) {
      observer.onLog?.(line);
    }
  }
}

function hearsLines(observer: CallObserver): boolean {
  return observer.onLog !== undefined;
}

function summarized(value: object): object {
  const table = summaryOf(value);
  return table === undefined ? value : { rows: table.size };
}
