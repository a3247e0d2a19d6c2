import type { LogLine } from '../../../platform/mod.ts';
import type { Caller } from '../../definition/mod.ts';
import type { CallBatch } from '../../encoding/mod.ts';
import type { Sender } from './answers.ts';
import type { LogEntry, OutputListener } from './handler-context.ts';
import type { OutcomeList } from './outcome-list.ts';
import type { Timer } from './timers.ts';

/** Watches the handlers of a service. It must not change the replicated state. */
export interface CallObserver {
  /**
   * Called before a handler runs.
   * @param title such as "command 'deposit'"
   * @param run the index of the run among those of the log entry at `position`
   */
  onBegin?(title: string, input: unknown, position: number, run: number): void;
  /**
   * Called after the commit or rollback, with what was thrown.
   * @param isInterrupted whether it is a query that will be answered by a copy instead
   */
  onEnd?(error: unknown, isInterrupted: boolean): void;
  /**
   * Called for each applied command, even if no handler ran. Its outcome is the last one of `outcomes`.
   * @param name any value, if the call is malformed
   */
  onCommand?(name: unknown, caller: Caller, sequence: number, outcomes: OutcomeList): void;
  /** Called on the leader before it answers queries that are not in the log. */
  onRead?(batch: CallBatch, sender: Sender & { readonly responseChannel: string }, entry: LogEntry): void;
  /** Called when a successful handler has requested an effect or published to a topic. */
  readonly onOutput?: OutputListener;
  /** Called for each line of `ctx.log`, at every level, whatever the role of the member. */
  onLog?(line: LogLine): void;
  onTimer?(timer: Timer, outcomes: OutcomeList): void;
  /** Called after the outcome handler of an effect. */
  onOutcome?(name: string, input: () => unknown, outcomes: OutcomeList): void;
  /** Called when the service has stopped. */
  close?(): void;
}
