import { errorsIn, printableLines, utcDateTime } from '../../agrona/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { type Shown, show } from '../output/show.ts';
import { driverDirectory, withCnc } from './driver-directory.ts';

/** `aeron error-stat`: prints the distinct errors of a media driver. Upstream: `io.aeron.samples.ErrorStat`. */
export async function errorStat(line: CommandLine): Promise<number> {
  const directory = await driverDirectory('error-stat', line);
  return show(line, () =>
    withCnc(directory, (cnc): Shown => {
      const errors = errorsIn(cnc.errorLogBuffer);
      const blocks = errors.map(
        ({ count, firstMs, lastMs, text }) =>
          `\n${count} observations from ${utcDateTime(firstMs)} to ${utcDateTime(lastMs)} for:\n${printableLines(text)}\n`,
      );
      return {
        data: { errors },
        text: `Command \`n Control file ${cnc.path}\n${blocks.join('')}\n${errors.length} distinct errors observed.\n`,
      };
    }),
  );
}
