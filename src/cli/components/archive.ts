import { ARCHIVE_OPTIONS } from '../../archive/server/mod.ts';
import { Archive } from '../../launch/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { readProperties } from '../read-properties.ts';
import { runNode } from './run-node.ts';

/** `aeron archive [-Dname=value ...] [properties file ...]`: an archive that uses a running media driver. */
export async function archive(line: CommandLine): Promise<number> {
  return runNode(
    line,
    'archive',
    await readProperties('the archive', line, [ARCHIVE_OPTIONS]),
    (settings) => Archive.launch({}, settings),
    ({ archiveId, archiveDir }) => `archive ${archiveId} in ${archiveDir}`,
  );
}
