import { resolveOptions } from '../../agrona/internal.ts';
import { withProperties } from '../../launch/internal.ts';
import type { Platform } from '../../platform/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import { readProperties } from '../read-properties.ts';
import { LOG_INSPECTOR_OPTIONS } from '../tool-options.ts';
import type { FrameFormat } from './frame-text.ts';

export const RULE = '='.repeat(70);

/** The common arguments of `log-inspector` and `segment-inspector`. */
export interface Inspection extends FrameFormat {
  readonly platform: Platform;
  readonly path: string;
  readonly skipDefaultHeader: boolean;
  readonly scanOverZeroes: boolean;
}

/** @throws UsageError */
export async function parseInspection(command: string, { flags, properties, words }: CommandLine): Promise<Inspection> {
  const [path, limitText, ...more] = words;
  const limit = limitText === undefined ? Number.POSITIVE_INFINITY : Number(limitText);
  if (path === undefined || more.length > 0 || !(limit >= 0)) {
    throw new UsageError(
      'needs the path of one file, and after it at most the number of bytes to print of each message',
    );
  }
  const known = await readProperties(command, { properties, words: [] }, [LOG_INSPECTOR_OPTIONS]);
  const platform = withProperties(nativePlatform(), known);
  if (platform.files.stat(path)?.kind === 'directory') {
    throw new UsageError(`${path} is a directory; name a file in it`);
  }
  const options = resolveOptions(LOG_INSPECTOR_OPTIONS, {}, platform);
  return { ...options, platform, path, limit, isJson: flags.json === true };
}

/** Formats the title above the content of a file. */
export function title({ platform, path }: Inspection): string {
  const [weekday, month, day, year, time, zone] = new Date(platform.clock.epochTimeMs()).toString().split(' ');
  return `${RULE}\n${weekday} ${month} ${day} ${time} ${zone} ${year} Inspection dump for ${path}\n${RULE}\n`;
}
