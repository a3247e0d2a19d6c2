import { DRIVER_OPTIONS } from '../../driver/internal.ts';
import { MediaDriver } from '../../launch/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { readProperties } from '../read-properties.ts';
import { runNode } from './run-node.ts';

/** `aeron media-driver [-Dname=value ...] [properties file ...]`: a media driver, until a signal or a client ends it. */
export async function mediaDriver(line: CommandLine): Promise<number> {
  return runNode(
    line,
    'media driver',
    await readProperties('the media driver', line, [DRIVER_OPTIONS]),
    (settings) => MediaDriver.launch({}, settings),
    ({ aeronDirectoryName }) => `media driver in ${aeronDirectoryName}`,
  );
}
