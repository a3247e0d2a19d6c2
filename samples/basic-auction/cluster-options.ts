import { parseArgs } from 'node:util';
import { DEFAULT_HOSTNAMES } from './members.ts';

export const CLUSTER_USAGE = `usage: cluster-main.ts [options] [0|1|2]

  All nodes, their output in logs/cluster-<node>.log and followed here, or the one of the number, whose output
  appears here. A node keeps its data in node<number>.

  --hostnames a,b,c     hosts of the nodes; localhost for each by default
  --port-base port      first port of node 0; 9000 by default
  --service module.ts   module with another service than the auction's`;

/** What the command line of the cluster says. */
export interface ClusterOptions {
  /** The node to run in this process; undefined to start all nodes. */
  readonly nodeId: number | undefined;
  readonly hostnames: readonly string[];
  readonly portBase: number;
  /** The path of a module with another service; undefined for the auction. */
  readonly service: string | undefined;
  /** The options as they were typed, which are passed to the process of each node. */
  readonly words: readonly string[];
}

/** Reads the command line; returns undefined when it makes no sense. */
export function parseClusterOptions(words: readonly string[]): ClusterOptions | undefined {
  try {
    const { positionals, values } = parseArgs({
      args: [...words],
      allowPositionals: true,
      options: {
        hostnames: { type: 'string', default: DEFAULT_HOSTNAMES.join(',') },
        'port-base': { type: 'string', default: '9000' },
        service: { type: 'string' },
      },
    });
    const hostnames = values.hostnames.split(',');
    const nodeId = positionals[0] === undefined ? undefined : Number(positionals[0]);
    const portBase = Number(values['port-base']);
    const isNode = nodeId === undefined || (Number.isInteger(nodeId) && nodeId >= 0 && nodeId < hostnames.length);
    const isPort = Number.isInteger(portBase) && portBase > 0 && portBase < 65_000;
    return isNode && isPort && positionals.length <= 1
      ? { nodeId, hostnames, portBase, service: values.service, words }
      : undefined;
  } catch {
    return undefined;
  }
}
