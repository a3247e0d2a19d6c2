/*
 * The ports of the tutorial's cluster. Each member has a hundred of them, and uses five.
 *
 *     node 0: 9000-9099    node 1: 9100-9199    node 2: 9200-9299
 */

const PORT_BASE = 9000;
const PORTS_PER_NODE = 100;
/** What each port of a node is for, counted from the node's first port. */
const PortOffset = { ARCHIVE_CONTROL: 1, CLIENT_FACING: 2, MEMBER_FACING: 3, LOG: 4, TRANSFER: 5 } as const;

export const DEFAULT_HOSTNAMES: readonly string[] = ['localhost', 'localhost', 'localhost'];

function endpoint(hostnames: readonly string[], nodeId: number, offset: number, portBase: number): string {
  return `${hostnames[nodeId]}:${portBase + nodeId * PORTS_PER_NODE + offset}`;
}

/** The option `clusterMembers` of the consensus module: 'id,ingress,consensus,log,catchup,archive|...'. */
export function clusterMembers(hostnames: readonly string[], portBase: number = PORT_BASE): string {
  return hostnames
    .map((_, nodeId) => {
      const { CLIENT_FACING, MEMBER_FACING, LOG, TRANSFER, ARCHIVE_CONTROL } = PortOffset;
      const offsets = [CLIENT_FACING, MEMBER_FACING, LOG, TRANSFER, ARCHIVE_CONTROL];
      return [nodeId, ...offsets.map((offset) => endpoint(hostnames, nodeId, offset, portBase))].join(',');
    })
    .join('|');
}

/** The option `ingressEndpoints` of a client: 'id=endpoint,...'. */
export function ingressEndpoints(hostnames: readonly string[], portBase: number = PORT_BASE): string {
  return hostnames
    .map((_, nodeId) => `${nodeId}=${endpoint(hostnames, nodeId, PortOffset.CLIENT_FACING, portBase)}`)
    .join(',');
}

/** The channel on which the other nodes, and tools, reach the archive of a node. */
export function archiveControlChannel(
  hostnames: readonly string[],
  nodeId: number,
  portBase: number = PORT_BASE,
): string {
  return `aeron:udp?term-length=64k|endpoint=${endpoint(hostnames, nodeId, PortOffset.ARCHIVE_CONTROL, portBase)}`;
}
