import { type Command, command } from './command.ts';
import { credentials, list, modulePath, moment, text, toggle } from './flags.ts';

const members = list('the members of the cluster; by default those of the target, or of `aeron dev`', 'addresses');
const SEE = 'See docs/operate/export-and-import.md.';

/** The commands that move rows between tables and files. */
export const TRANSFER_COMMANDS: readonly Command[] = [
  command({
    names: ['export'],
    group: 'service',
    words: '<table> <file>',
    cluster: ({ flags }) => (flags['dir'] === undefined ? { takes: '--members' } : undefined),
    flags: {
      members,
      credentials,
      dir: text('reads the directory of a member, a standby or a backup instead of a cluster', 'dir'),
      at: moment('with --dir, the point in time; the latest state by default'),
      service: modulePath('the module that exports the service, if the cluster has no release'),
      'with-hidden': toggle('includes the fields that the service hides'),
    },
    summary: 'writes a table, as of one log position, to a CSV or JSON Lines file',
    example: 'export orders orders.csv --target production',
    details: `The file name ends in .csv or .jsonl. The code of the service runs on this machine. ${SEE}`,
    interrupted: 'Interrupted. No file was written.',
    run: async (line) => (await import('./transfer/export.ts')).exportTable(line),
  }),
  command({
    names: ['import'],
    group: 'service',
    words: '<table> <file>',
    cluster: { takes: '--members' },
    flags: {
      members,
      credentials,
      decimal: text('the decimal mark of numbers: comma or point', 'mark'),
      'date-order': text('for dates such as 01/02/2026: dmy or mdy', 'order'),
      dates: list(
        'for dates that are numbers or have two-digit years, as in at=seconds,day=serial1900,born=1930-2029',
        'column=form',
      ),
      'time-zone': text('the zone of times that name none, such as UTC or Europe/Berlin', 'zone'),
      dialect: text(
        'what wrote a CSV file, which decides about empty cells and apostrophes: database or spreadsheet',
        'writer',
      ),
      null: text('the words for a missing value in a CSV file, such as NULL or NULL,NA; or none', 'words'),
      skip: list('leaves out these columns', 'columns'),
      convert: list(
        'lets the values of these columns be rounded, adjusted by the schema, or get defaults for NULL',
        'columns',
      ),
      replace: toggle('replaces rows that exist, after showing the difference'),
      yes: toggle('with --replace: does not ask'),
      again: toggle('starts at the first row, even if the file was imported before'),
    },
    summary: 'inserts or replaces the rows of a CSV or JSON file in a table',
    example: 'import orders orders.csv --target production',
    details: `Requires a secured cluster and an operator's credential. If it stops, run it again to resume. ${SEE}`,
    interrupted: 'Interrupted.',
    run: async (line) => (await import('./transfer/import.ts')).importTable(line),
  }),
];
