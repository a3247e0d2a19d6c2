import { AERON_ARCHIVE_OPTIONS, LOCAL_CONTROL_OPTIONS } from '../../archive/client/mod.ts';
import { CONSENSUS_MODULE_OPTIONS } from '../../cluster/consensus/mod.ts';
import { ConsensusModule } from '../../launch/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { readProperties } from '../read-properties.ts';
import { runNode } from './run-node.ts';

/**
 * `aeron consensus-module [-Dname=value ...] [properties file ...]`: a consensus module that uses a running media driver and a
 * running archive, until a signal or the cluster ends it.
 */
export async function consensusModule(line: CommandLine): Promise<number> {
  const tables = [CONSENSUS_MODULE_OPTIONS, AERON_ARCHIVE_OPTIONS, LOCAL_CONTROL_OPTIONS];
  return runNode(line, 'consensus module', await readProperties('the consensus module', line, tables), (settings) =>
    ConsensusModule.launch({}, settings),
  );
}
