import { dateAndTime, ManyToOneRingBuffer, SemanticVersion, timeOfDay } from '../../agrona/internal.ts';
import { AeronError } from '../../platform/mod.ts';
import { CommonContext } from '../../protocol/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { type Shown, show } from '../output/show.ts';
import { type DriverDirectory, driverDirectory, unknownArgument, withCnc } from './driver-directory.ts';

const COMMANDS = ['pid', 'terminate'];

/** The description of the tool for the help and the completion. */
export const DRIVER_TOOL = {
  help: 'pid: prints PID of driver only\nterminate: request the driver to terminate',
  commands: COMMANDS,
};

/**
 * `aeron driver-tool [pid | terminate]`: prints the version, process id and timestamps of a media driver, or only the
 * process id; or asks the driver to terminate. Upstream: `io.aeron.samples.DriverTool`.
 */
export async function driverTool(line: CommandLine): Promise<number> {
  const [command, ...more] = line.words;
  if (more.length > 0 || (command !== undefined && !COMMANDS.includes(command))) {
    throw unknownArgument(more[0] ?? command!, COMMANDS);
  }
  const directory = await driverDirectory('driver-tool', { ...line, words: [] });
  if (command === 'terminate') {
    terminate(directory);
    return 0;
  }
  return show(line, () => describe(directory, command === 'pid'));
}

function describe(directory: DriverDirectory, isForPid: boolean): Shown {
  return withCnc(directory, ({ path, version, metaData, toDriverBuffer }) => {
    const { pid, startTimestampMs: startMs } = metaData;
    const heartbeatMs = new ManyToOneRingBuffer(toDriverBuffer).consumerHeartbeatTime();
    const now = timeOfDay(directory.platform.clock.epochTimeMs());
    const lines = [
      `Command \`n Control file: ${path}`,
      `Version: ${version}, PID: ${pid}`,
      `${now} (start: ${dateAndTime(startMs)}, activity: ${dateAndTime(heartbeatMs)})`,
    ];
    return {
      data: { pid, version: SemanticVersion.format(version), startMs, heartbeatMs },
      text: isForPid ? `${pid}\n` : `${lines.join('\n')}\n`,
    };
  });
}

function terminate(directory: DriverDirectory): void {
  withCnc(directory, () => undefined);
  if (!CommonContext.requestDriverTermination(directory.platform, directory.path)) {
    throw new AeronError(
      'COMMAND_BUFFER_FULL',
      'could not send termination request: the driver does not take commands; see its heartbeat with `aeron driver-tool`',
    );
  }
}
