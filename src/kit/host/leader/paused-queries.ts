import { SECOND_NS } from '../../../agrona/internal.ts';
import type { ClientSession } from '../../../cluster/service/mod.ts';
import type { Clock } from '../../../platform/mod.ts';
import type { Answers } from '../machine/answers.ts';

type RunQuery = NonNullable<Answers<ClientSession>['query']>;

/** Long enough to read what has queued up. A client whose answer was lost asks again after that. */
const QUIET_NS = 2 * SECOND_NS;

/**
 * A client repeats a query while it is stopped at a breakpoint, and each repetition would stop there again. This ignores them.
 * @param pauseCount returns how often a debugger has paused the process
 */
export function withoutRepetitions(query: RunQuery, clock: Clock, pauseCount: () => number): RunQuery {
  const paused = new Set<string>();
  let lastCount = pauseCount();
  let quietUntilNs = 0;
  const noticePause = (): boolean => {
    const hasPaused = lastCount !== pauseCount();
    if (hasPaused) {
      [lastCount, quietUntilNs] = [pauseCount(), clock.nanoTime() + QUIET_NS];
    }
    return hasPaused;
  };
  return (question, entry, to, run) => {
    const key = `${to.id} ${question.caller.clientId} ${question.sequence}`;
    if (!noticePause() && clock.nanoTime() > quietUntilNs) {
      paused.clear();
    }
    if (paused.has(key)) {
      return false;
    }
    try {
      return query(question, entry, to, run);
    } finally {
      if (noticePause()) {
        paused.add(key);
      }
    }
  };
}
