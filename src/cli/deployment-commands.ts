import { type Command, command } from './command.ts';
import { text, toggle } from './flags.ts';

const SHARED = {
  group: 'cluster',
  words: '<systemd | compose | kubernetes>',
  outlivesReader: true,
  interrupted: 'Interrupted. Repeat the command to finish it.',
} as const;
const target = text('a cluster that `aeron target` lists; see docs/operate/targets.md', 'name');

/** The commands behind the scripts in deploy/<target>. */
export const DEPLOYMENT_COMMANDS: readonly Command[] = [
  command({
    ...SHARED,
    names: ['up'],
    flags: {
      rollback: toggle('starts the previous version instead, with its keys and variables'),
      yes: toggle('answers all questions with yes'),
      'no-compare': toggle('does not replay recent calls with changed service code'),
      target,
    },
    summary: "builds the project, and starts or updates its processes on a target's machines",
    example: 'up systemd --target production',
    details:
      'deploy/<target>/up runs this. Members restart one at a time, and a failure takes the update back. See ' +
      'docs/operate/updates.md.',
    run: async (line) => (await import('./cluster/up.ts')).up(line),
  }),
  command({
    ...SHARED,
    names: ['restore-cluster'],
    flags: {
      until: text('stops at a log position, or a time with its zone; by default at the latest call', 'moment'),
      'before-migration': toggle('goes back to the moment before the last migration'),
      timeline: text('by default the latest, or the one that was in use at --until', 'id'),
      from: text("copies another target's backup, which is only read", 'name'),
      key: text('the restore key; credentials/backup/restore.key by default', 'file'),
      yes: toggle('answers all questions with yes'),
      target,
    },
    summary: 'stops a target, restores all its members from the backup, and starts it',
    example: 'restore-cluster systemd --target production',
    details: 'deploy/<target>/restore runs this. No data is deleted. See docs/operate/going-to-production.md.',
    run: async (line) => (await import('./cluster/restore-cluster.ts')).restoreCluster(line),
  }),
];
