import { AERON_ARCHIVE_OPTIONS } from '../../archive/client/mod.ts';
import { ARCHIVE_OPTIONS } from '../../archive/server/mod.ts';
import { CONSENSUS_MODULE_OPTIONS } from '../../cluster/consensus/mod.ts';
import { DRIVER_OPTIONS } from '../../driver/internal.ts';
import { ClusteredMediaDriver } from '../../launch/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { readProperties } from '../read-properties.ts';
import { runNode } from './run-node.ts';

/**
 * `aeron clustered-media-driver [-Dname=value ...] [properties file ...]`: a media driver, an archive and a consensus module in
 * one thread, until a signal or the cluster ends them. Services are started by other commands.
 */
export async function clusteredMediaDriver(line: CommandLine): Promise<number> {
  const tables = [DRIVER_OPTIONS, ARCHIVE_OPTIONS, AERON_ARCHIVE_OPTIONS, CONSENSUS_MODULE_OPTIONS];
  return runNode(
    line,
    'clustered media driver',
    await readProperties('the clustered media driver', line, tables),
    (settings) => ClusteredMediaDriver.launch({}, {}, {}, settings),
    ({ aeronDirectoryName }) => `clustered media driver in ${aeronDirectoryName}`,
  );
}
