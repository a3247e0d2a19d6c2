import { type Command, command } from './command.ts';
import { address, count, credentials, duration, modulePath, restorePoint, retention, text, toggle } from './flags.ts';

/** The commands that take and restore backups, and repair a member. */
export const BACKUP_COMMANDS: readonly Command[] = [
  command({
    names: ['backup'],
    group: 'cluster',
    words: '[members]',
    cluster: {
      takes: 'members',
      defaults: ({ backup }, { file }) => (file === undefined ? { to: backup } : {}),
    },
    flags: {
      to: text('the backup folder, with one subdirectory per backup, or s3://bucket/prefix', 'folder'),
      file: text('writes one backup as a .tar.gz instead; - is standard output', 'file'),
      every: duration('repeats at this interval, such as 12h, until Ctrl-C'),
      follow: toggle('with s3://: uploads the committed log every ten seconds, until Ctrl-C'),
      keep: retention(
        'retention: 7 keeps seven backups (with s3://, snapshots), 30d keeps 30 days; unlimited by default',
      ),
      releases: text("adds the code of an unsecured cluster: a release, a folder, or a member's directory", 'path'),
      key: text('with s3://: the upload key; by default AERON_BACKUP_KEY, then credentials/backup/upload.key', 'file'),
      metrics: address('with --follow: serves /metrics and /readyz'),
      credentials,
    },
    summary: 'backs up a running cluster: the latest snapshot and the log after it',
    example: 'backup a:9000,b:9000,c:9000 --to backups --every 1d --keep 30d',
    details:
      'List the members as for serve(), or pass the value of aeron.cluster.members in quotes. Snapshots come from a ' +
      'follower if possible. A folder holds one timeline, so use a new folder after a restore. See ' +
      'docs/operate/backup-and-recovery.md, and docs/operate/continuous-backup.md for s3://.',
    outlivesReader: true,
    interrupted: 'The backup was cancelled.',
    run: async (line) => (await import('./cluster/backup.ts')).backup(line),
  }),
  command({
    names: ['restore'],
    group: 'cluster',
    words: '[backup]',
    cluster: { takes: 'backup' },
    flags: {
      to: text(
        'the empty data directory of the new member, such as data/bank-0; with --target, by default those of this machine',
        'directory',
      ),
      members: count('the size of the new cluster; unchanged by default'),
      until: restorePoint(
        'point-in-time recovery: stops at a time (local unless it has a zone), date (midnight UTC), log position or call id',
      ),
      timeline: text('with s3://: by default the latest, or the one that was in use at --until', 'id'),
      'before-migration': toggle('goes back to the moment before the last migration, after asking'),
      yes: toggle('with --before-migration: does not ask'),
      check: toggle('verifies the backup without restoring it'),
      service: modulePath('also verifies that this service can load and replay the backup'),
      timeout: duration('with --service: how long one command or timer may run; 1m by default'),
      key: text(
        'with s3://: the restore key; by default AERON_BACKUP_KEY, then credentials/backup/restore.key',
        'file',
      ),
    },
    summary: "creates a member's data directory from a backup, or promotes a standby",
    example: 'restore backups --to data/bank-0',
    details:
      'The source is s3://bucket/prefix, a backup, a backup folder, the directory of a stopped member or standby, or a file from ' +
      '`backup --file`; - is standard input. From a folder, it takes the latest backup, or the first that covers ' +
      '--until. Restore all members to the same position. They start a new timeline. Entries after --until are kept ' +
      'in set-aside, or stay in the object store. See docs/operate/backup-and-recovery.md.',
    interrupted: 'The restore was cancelled, and its download was deleted.',
    run: async (line) => (await import('./cluster/restore.ts')).restore(line),
  }),
  command({
    names: ['repair'],
    group: 'cluster',
    words: '[members]',
    cluster: { takes: 'members' },
    flags: {
      dir: text('the data directory of the stopped member, such as data/bank-0', 'directory'),
      yes: toggle('does not ask if the others may lack something that this member has'),
      credentials,
    },
    summary: "sets a member's log aside, so that it copies that of the others",
    example: 'repair a:9000,b:9000,c:9000 --dir data/bank-0',
    details:
      'It first checks that the leader has all that the member has committed, and asks if that is in doubt. The old log moves ' +
      'to cluster/replaced, until the copy proves to contain it. Start the member afterwards. See docs/operate/troubleshooting.md.',
    interrupted: 'Nothing was changed.',
    run: async (line) => (await import('./cluster/repair.ts')).repair(line),
  }),
];
