import { InvariantError } from '../invariant-error.ts';
import type { AppliedEntry } from './applied-log.ts';
import { findStateDifference } from './behavior.ts';
import type { Code } from './member-code.ts';
import type { Show } from './show-bytes.ts';

type State = readonly Uint8Array[];

/** Each costs a new instance of the service. */
const MAX_ENTRIES = 50;

/**
 * Checks that new code keeps what the snapshots of other code contain. The formats are unknown, and the behavior may have changed.
 * But if a message has changed the old snapshot, and the new code loads both to the same state, it has lost that change.
 *
 * @param entries the log up to the snapshot
 * @param convert loads a snapshot with `reader`, and takes a new one
 * @throws InvariantError
 */
export function checkKeptState(
  entries: readonly AppliedEntry[],
  writer: Code,
  reader: Code,
  show: Show,
  convert: (state: State) => State,
): void {
  let before: { readonly written: State; readonly loaded: State } | undefined;
  for (const { position, text, message, timerId, results } of entries.slice(-MAX_ENTRIES)) {
    const written = results.find(({ code }) => code === writer)?.behavior.state;
    const loaded = written && tryConvert(written, convert);
    const after = written && loaded && { written, loaded };
    // Elections and messages of the service often note a version, which other code need not keep.
    if (before && after && (message?.sessionId ?? timerId) !== undefined) {
      const names = [`before, ${writer.name}`, 'afterwards, it'] as const;
      const change = findStateDifference(names, before.written, after.written, show);
      if (change !== undefined && findStateDifference(names, before.loaded, after.loaded, show) === undefined) {
        throw new InvariantError(
          `${reader.name} loses state from the snapshot of ${writer.name}. It loads the same state with and without the change ` +
            `at log position ${position}, ${text}:\n${change}\n` +
            'Read every field of that format in onStart. If you drop this state on purpose, set checkSnapshots: false.',
        );
      }
    }
    before = after;
  }
}

/** New code may refuse states that the real snapshot does not have, such as an auction that is still open. */
function tryConvert(state: State, convert: (state: State) => State): State | undefined {
  try {
    return convert(state);
  } catch {
    return undefined;
  }
}
