import { existsSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { AeronError, absolutePath, printable, withSlashes } from '../agrona/internal.ts';
import { memberCountFile } from '../cluster/protocol/mod.ts';
import type { LogReader, StateCopy } from '../console/mod.ts';
import { callAt, historyOf, openState, type Source, type StateView } from '../kit/history/mod.ts';
import { readServiceNote } from '../kit/host/mod.ts';
import { cellText } from '../kit/sql/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { hasUnixTools } from '../platform/traits/mod.ts';

/** The longest text of a value in the result of a statement. */
const MAX_CELL_LENGTH = 2000;

/** Guesses the name of a service from that of its module or directory: 'shop.js', 'data/shop-0'. */
const nameIn = (path: string) => basename(path).replace(/(-\d+|\.\w+)$/, '');

/**
 * Gives the console access to the state and the history of services.
 * @param given the directories on the command line; none if the console searches the machine
 * @param module the module of the service, in place of the one that each directory names
 */
export function newLogReader(given: readonly string[], module: string | undefined): LogReader {
  const sourceOf = (directory: string): Source => {
    // A replay runs the code that the directory names, and any user of the machine can leave a directory to be found.
    if (given.length === 0 && module === undefined && statSync(directory).uid !== process.getuid?.()) {
      throw new AeronError(
        'CONFIGURATION',
        `${directory} ${hasUnixTools() ? 'belongs' : 'may belong'} to another user, and showing its data runs the code that it names. If you trust that code, name the ` +
          `directory: aeron console ${directory}`,
      );
    }
    return { directory, module };
  };
  return {
    directories: given.map((directory) => absolutePath(nativePlatform(), directory)),
    serviceIn(directory) {
      const noted = readServiceNote(directory, nativePlatform())?.name;
      // `serveMember` notes the member count too, in directories such as 'member-0'.
      const isOfEarlierKit = existsSync(memberCountFile(directory)) && !/\/member-\d+$/.test(withSlashes(directory));
      const isOfKit = noted !== undefined || module !== undefined || isOfEarlierKit;
      const hasLog = isOfKit && existsSync(join(directory, 'archive'));
      return hasLog ? printable(noted ?? nameIn(module ?? directory)) : undefined;
    },
    openState: async (directory, options) => copyOf(await openState(sourceOf(directory), options)),
    historyOf: async (directory, options) => historyOf(sourceOf(directory), options),
    callAt: async (directory, id, options) => callAt(sourceOf(directory), id, options),
  };
}

function copyOf(view: StateView): StateCopy {
  return {
    ...view,
    get at() {
      return view.at;
    },
    async sql(request) {
      const result = await view.sql(request);
      return { ...result, rows: result.rows.map((row) => row.map((value) => cellText(value, MAX_CELL_LENGTH))) };
    },
  };
}
