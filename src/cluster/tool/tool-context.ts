import {
  AeronError,
  absolutePath,
  didYouMeanDirectory,
  resolveMarkFileDir,
  withReadOnlyMappings,
} from '../../agrona/internal.ts';
import { AeronArchive } from '../../archive/client/mod.ts';
import { Aeron } from '../../client/internal.ts';
import type { Platform } from '../../platform/mod.ts';
import { ChannelParameters } from '../../protocol/internal.ts';
import { ClusterMarkFile, type ClusterMarkFileHeader, type Entry, RecordingLog } from '../files/mod.ts';
import { refuseDeadDriver } from './refuse-dead-driver.ts';

export const SUCCESS = 0;
/** The exit code of a failure, which is upstream's -1 as the system reports it. */
export const FAILURE = 255;

/** The arguments and the environment of a command. */
export interface ToolContext {
  readonly platform: Platform;
  readonly clusterDir: string;
  /** The arguments of the command. */
  readonly words: readonly string[];
  readonly timeoutMs: number;
  readonly replayChannel: string;
  readonly replayStreamId: number;
  readonly out: (line: string) => void;
  /** Prints errors about the command line, and about the directory in it. */
  readonly err: (line: string) => void;
}

/** A file that a command needs is missing, so the directory is not the cluster directory of a member. */
export class MissingFileError extends AeronError {
  constructor({ platform, clusterDir }: ToolContext, name: string) {
    const advice = didYouMeanDirectory(platform, clusterDir, 'cluster', name);
    super('CLUSTER_TOOL', `ERR: ${name} does not exist in ${absolutePath(platform, clusterDir)}${advice}`);
  }
}

/** Calls `command` with the mark file of the consensus module. @throws MissingFileError */
export function withMarkFile(context: ToolContext, command: (markFile: ClusterMarkFile) => number): number {
  if (!hasMarkFile(context)) {
    throw new MissingFileError(context, ClusterMarkFile.FILENAME);
  }
  using markFile = ClusterMarkFile.openExisting(
    withReadOnlyMappings(context.platform),
    markFilePath(context),
    context.timeoutMs,
  );
  return command(markFile);
}

/** Whether the consensus module has a mark file, or may still create one. */
export function hasMarkFile(context: ToolContext): boolean {
  return context.timeoutMs > 0 || context.platform.files.exists(markFilePath(context));
}

/** Calls the command with the recording log of the member. @throws MissingFileError */
export function withRecordingLog<T>(context: ToolContext, command: (log: RecordingLog) => T): T {
  checkRecordingLogExists(context);
  const log = new RecordingLog(context.platform, context.clusterDir, false);
  try {
    return command(log);
  } finally {
    log.close();
  }
}

/** Reads the recording log of the member without write access. @throws MissingFileError */
export function readRecordingLog(context: ToolContext): readonly Entry[] {
  checkRecordingLogExists(context);
  return RecordingLog.read(context.platform, context.clusterDir);
}

function checkRecordingLogExists(context: ToolContext): void {
  if (!context.platform.files.exists(`${context.clusterDir}/${RecordingLog.FILE_NAME}`)) {
    throw new MissingFileError(context, RecordingLog.FILE_NAME);
  }
}

/** Calls the command with a client of the member's media driver. @throws AeronError when the driver does not run */
export function withAeron<T>(context: ToolContext, aeronDirectoryName: string, command: (aeron: Aeron) => T): T {
  const { platform } = context;
  refuseDeadDriver(platform, aeronDirectoryName, context.timeoutMs);
  using aeron = Aeron.connectBlocking({ platform, aeronDirectoryName, useConductorAgentInvoker: true });
  return command(aeron);
}

/** Calls the command with a client of the member's archive. @throws MissingFileError; AeronError when it does not run */
export function withArchive(
  context: ToolContext,
  command: (archive: AeronArchive, aeron: Aeron, header: ClusterMarkFileHeader) => number,
): number {
  return withMarkFile(context, (markFile) => {
    const header = markFile.header();
    return withAeron(context, header.aeronDirectory, (aeron) => {
      using archive = AeronArchive.connectBlocking({
        aeron,
        platform: context.platform,
        clientName: 'cluster-tool',
        controlRequestChannel: ChannelParameters.IPC_CHANNEL,
        controlRequestStreamId: header.archiveStreamId,
        controlResponseChannel: ChannelParameters.IPC_CHANNEL,
      });
      return command(archive, aeron, header);
    });
  });
}

/**
 * Calls `ask` repeatedly until it returns a value, and runs the Aeron client meanwhile.
 * @returns undefined when there is no answer in time
 */
export function poll<T>(
  { platform }: ToolContext,
  aeron: Aeron | undefined,
  deadlineMs: number,
  ask: () => T | undefined,
): T | undefined {
  for (;;) {
    aeron?.conductorAgentInvoker?.invoke();
    const answer = ask();
    if (answer !== undefined || platform.clock.epochTimeMs() > deadlineMs) {
      return answer;
    }
    platform.park(POLL_INTERVAL_NS);
  }
}

const POLL_INTERVAL_NS = 100_000;

function markFilePath({ platform, clusterDir }: ToolContext): string {
  const directory = resolveMarkFileDir(platform, clusterDir, ClusterMarkFile.LINK_FILENAME);
  return `${directory}/${ClusterMarkFile.FILENAME}`;
}
