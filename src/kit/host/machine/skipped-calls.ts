import { AeronError } from '../../../agrona/internal.ts';
import { MemberDirectory } from '../../../cluster/files/mod.ts';
import type { Platform } from '../../../platform/mod.ts';
import { isPlace } from '../../encoding/mod.ts';

/** The name of a file in the directory of a member that lists calls and timers to skip, one log position per line. */
export const SKIPPED_CALLS_FILE = 'skipped-calls';

/**
 * Formats the location of a handler run: the log position after its message, and its index among the handlers of that
 * message, starting with 0.
 */
export function placeOf(position: number, run: number): string {
  return `${position}.${run}`;
}

/**
 * Reads the locations that an operator has listed because the handler there never returns. All members need the same
 * list for as long as they replay that part of the log.
 * @throws AeronError CONFIGURATION for an invalid line
 */
export function readSkippedCalls(directory: string, { files }: Platform): ReadonlySet<string> {
  const member = new MemberDirectory(files, directory);
  const text = member.read(SKIPPED_CALLS_FILE) ?? '';
  const places = text.split(/\s+/).filter((place) => place !== '');
  const wrong = places.find((place) => !isPlace(place));
  if (wrong !== undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `'${wrong}' in ${member.path(SKIPPED_CALLS_FILE)} is not a position of a call: copy it from the member's warning, such as 8352.0`,
    );
  }
  return new Set(places);
}
