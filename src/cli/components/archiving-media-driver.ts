import { ARCHIVE_OPTIONS } from '../../archive/server/mod.ts';
import { DRIVER_OPTIONS } from '../../driver/internal.ts';
import { ArchivingMediaDriver } from '../../launch/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { readProperties } from '../read-properties.ts';
import { runNode } from './run-node.ts';

/** `aeron archiving-media-driver [-Dname=value ...] [properties file ...]`: a media driver and an archive in one thread. */
export async function archivingMediaDriver(line: CommandLine): Promise<number> {
  return runNode(
    line,
    'archive and media driver',
    await readProperties('the archiving media driver', line, [DRIVER_OPTIONS, ARCHIVE_OPTIONS]),
    (settings) => ArchivingMediaDriver.launch({}, {}, settings),
    ({ aeronDirectoryName, archiveDir }) => `media driver in ${aeronDirectoryName} and archive in ${archiveDir}`,
  );
}
