import { absolutePath, didYouMean, resolveOptions } from '../../agrona/internal.ts';
import type { Platform } from '../../platform/mod.ts';
import { backupQuery } from './backup-query.ts';
import { describeLatestSnapshot } from './describe-latest-snapshot.ts';
import { describe, errors, pid } from './mark-file-commands.ts';
import { isLeader, listMembers } from './members.ts';
import { CLUSTER_TOOL_OPTIONS, type ClusterToolOptions } from './options.ts';
import { DRY_RUN, purgeCommand } from './purge-command.ts';
import {
  invalidateLatestSnapshot,
  recordingLog,
  recoveryPlan,
  seedRecordingLog,
  sortRecordingLog,
} from './recording-log-commands.ts';
import { applyClusterToggle, validateRecordingLog } from './toggles.ts';
import { FAILURE, MissingFileError, SUCCESS, type ToolContext } from './tool-context.ts';
import { transferLeadership } from './transfer-leadership.ts';

interface Command {
  readonly name: string;
  readonly description: string;
  /** Returns the exit code; undefined when an argument is missing. */
  readonly run: (context: ToolContext) => number | undefined;
}

/** The commands, in upstream's order, and then those of this project. */
const COMMANDS: readonly Command[] = [
  {
    name: 'validate-recording-log',
    description: 'triggers the cluster node to validate its recording log against the archive.',
    run: validateRecordingLog,
  },
  {
    name: 'abort',
    description: 'stops the cluster without a snapshot.',
    run: (context) => applyClusterToggle(context, 'ABORT'),
  },
  {
    name: 'shutdown',
    description: 'initiates an orderly stop of the cluster with a snapshot.',
    run: (context) => applyClusterToggle(context, 'SHUTDOWN'),
  },
  {
    name: 'resume',
    description: 'resumes appending to the log.',
    run: (context) => applyClusterToggle(context, 'RESUME'),
  },
  {
    name: 'sort-recording-log',
    description: 'reorders entries in the recording log to match the order in memory.',
    run: sortRecordingLog,
  },
  { name: 'recording-log', description: 'prints recording log of cluster component.', run: recordingLog },
  { name: 'pid', description: 'prints PID of cluster component.', run: pid },
  { name: 'describe', description: 'prints out all descriptors in the mark file.', run: describe },
  {
    name: 'seed-recording-log-from-snapshot',
    description: 'creates a new recording log based on the latest valid snapshot.',
    run: seedRecordingLog,
  },
  { name: 'list-members', description: 'prints leader memberId and active members.', run: listMembers },
  {
    name: 'is-leader',
    description: 'returns zero if the cluster node is leader, non-zero if not.',
    run: isLeader,
  },
  {
    name: 'recovery-plan',
    description: '[service count] prints recovery plan of cluster component.',
    run: recoveryPlan,
  },
  {
    name: 'describe-latest-cm-snapshot',
    description: 'prints the contents of the latest valid consensus module snapshot.',
    run: describeLatestSnapshot,
  },
  {
    name: 'snapshot',
    description: 'triggers a snapshot on the leader.',
    run: (context) => applyClusterToggle(context, 'SNAPSHOT'),
  },
  {
    name: 'invalidate-latest-snapshot',
    description: 'marks the latest snapshot as a invalid so the previous is loaded.',
    run: invalidateLatestSnapshot,
  },
  {
    name: 'suspend',
    description: 'suspends appending to the log.',
    run: (context) => applyClusterToggle(context, 'SUSPEND'),
  },
  { name: 'backup-query', description: '[delay] get, or set, time of next backup query.', run: backupQuery },
  { name: 'errors', description: 'prints Aeron and cluster component error logs.', run: errors },
  {
    name: 'standby-snapshot',
    description: 'requests a snapshot from the standbys, while the members continue.',
    run: (context) => applyClusterToggle(context, 'STANDBY_SNAPSHOT'),
  },
  { name: 'purge', description: '[--dry-run] deletes what came before the two latest snapshots.', run: purgeCommand },
  {
    name: 'transfer-leadership',
    description: '[member id] makes the leader hand over to that member, or to any other one.',
    run: transferLeadership,
  },
];
const COMMAND_NAMES = COMMANDS.map(({ name }) => name);
const NAME_WIDTH = Math.max(...COMMAND_NAMES.map(({ length }) => length)) + 1;
const HELP = [
  'Usage: <cluster-dir> <command> [options]',
  ...COMMANDS.map(({ name, description }) => `${name.padStart(NAME_WIDTH)}: ${description}`),
];

/** The help text and the commands, for the command line. */
export const CLUSTER_TOOL = { help: HELP.join('\n'), commands: COMMAND_NAMES };

/**
 * Runs a command of the cluster tool, and blocks until it is done.
 *
 *     runClusterTool(platform, ['node0/cluster', 'snapshot']);
 *
 * @param words the cluster directory, the command, and its arguments
 * @returns the exit code: 0 for success, 255 for a failure, 1 from `is-leader` when the member does not lead, and from
 *   a request that the member accepted but did not complete
 * @throws AeronError when the member cannot be reached, for example because its media driver is not running
 */
export function runClusterTool(platform: Platform, words: readonly string[], options: ClusterToolOptions = {}): number {
  const { environment } = platform;
  const resolved = resolveOptions(CLUSTER_TOOL_OPTIONS, options, { environment });
  const out = resolved.out ?? ((line) => environment.print(line));
  const err = resolved.err ?? out;
  const refuse = (complaint?: string) => {
    if (complaint !== undefined) {
      err(complaint);
    }
    HELP.forEach((line) => {
      err(line);
    });
    return FAILURE;
  };
  const [clusterDir, name, ...rest] = words;
  if (clusterDir === 'help' || name === 'help') {
    HELP.forEach((line) => {
      out(line);
    });
    return SUCCESS;
  }
  const flag = words.find((word) => word.startsWith('-') && !(name === 'purge' && word === DRY_RUN));
  if (flag !== undefined) {
    return refuse(`ERR: there is no flag '${flag}'; properties are given as -Dname=value`);
  }
  if (clusterDir === undefined || name === undefined) {
    return refuse();
  }
  if (platform.files.stat(clusterDir)?.kind !== 'directory') {
    return refuse(`ERR: cluster directory not found: ${absolutePath(platform, clusterDir)}`);
  }
  const command = COMMANDS.find((candidate) => candidate.name === name);
  if (command === undefined) {
    return refuse(`Unknown command: ${name}${didYouMean(name, COMMAND_NAMES)}`);
  }
  const context: ToolContext = {
    platform,
    clusterDir,
    words: rest,
    timeoutMs: Math.floor(resolved.timeoutNs / 1e6),
    replayChannel: resolved.replayChannel,
    replayStreamId: resolved.replayStreamId,
    out,
    err,
  };
  try {
    return command.run(context) ?? refuse(`ERR: '${name}' needs an argument`);
  } catch (error) {
    if (error instanceof MissingFileError) {
      err(error.message);
      return FAILURE;
    }
    throw error;
  }
}
