import type { Procedure } from '../agrona/internal.ts';
import type { Wait } from '../client/internal.ts';

/** Runs a procedure to its end on the event loop. @throws its error; the reason of the signal, which cancels it */
export async function complete<T>(procedure: Procedure<T>, wait: Wait): Promise<T> {
  try {
    for (;;) {
      const step = procedure.next();
      if (step.done === true) {
        return step.value;
      }
      await ((step.value ?? 0) > 0 ? wait.afterProgress() : wait.next());
    }
  } finally {
    procedure.return(undefined as T);
  }
}
