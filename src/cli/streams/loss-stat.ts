import { AtomicBuffer, printable, utcDateTime } from '../../agrona/internal.ts';
import { AeronError } from '../../platform/mod.ts';
import { CommonContext, readLossReport } from '../../protocol/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { type Shown, show } from '../output/show.ts';
import { driverDirectory } from './driver-directory.ts';

const HEAD =
  '#OBSERVATION_COUNT,TOTAL_BYTES_LOST,FIRST_OBSERVATION,LAST_OBSERVATION,SESSION_ID,STREAM_ID,CHANNEL,SOURCE';

/** `aeron loss-stat`: prints the loss report of a media driver. Upstream: `io.aeron.samples.LossStat`. */
export async function lossStat(line: CommandLine): Promise<number> {
  const { platform, path } = await driverDirectory('loss-stat', line);
  const file = `${path}/${CommonContext.LOSS_REPORT_FILE_NAME}`;
  return show(line, (): Shown => {
    if (!platform.files.exists(file)) {
      throw new AeronError(
        'CNC_NOT_READY',
        `Loss report does not exist: ${file}; name the directory with -Daeron.dir=`,
      );
    }
    const losses = readLossReport(AtomicBuffer.copyOf(platform.files.readWhole(file)));
    const rows = losses.map(({ firstMs, lastMs, channel, source, ...loss }) =>
      [
        loss.count,
        loss.bytes,
        utcDateTime(firstMs),
        utcDateTime(lastMs),
        loss.sessionId,
        loss.streamId,
        printable(channel),
        printable(source),
      ].join(','),
    );
    return { data: { losses }, text: [HEAD, ...rows, `${losses.length} loss entries\n`].join('\n') };
  });
}
