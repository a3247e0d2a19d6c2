import { parseArgs } from 'node:util';
import { AeronError, ClusterClient, MediaDriver } from 'aeron-ts';
import { bidInAuction } from './client.ts';
import { DEFAULT_HOSTNAMES, ingressEndpoints } from './members.ts';

const USAGE = `usage: client-main.ts [options] <customer id> [number of bids, 10] [longest ms between bids, 1000]

  --hostnames a,b,c     hosts of the members; localhost for each by default
  --port-base port      first port of member 0; 9000 by default
  --egress-host name    host of this client, as the members reach it; localhost by default`;

/** `client-main.ts <customer> [bids] [interval ms]`: a customer who bids in the cluster's auction. */
async function main(): Promise<number> {
  const { positionals, values } = parseArgs({
    allowPositionals: true,
    options: {
      hostnames: { type: 'string', default: DEFAULT_HOSTNAMES.join(',') },
      'port-base': { type: 'string', default: '9000' },
      'egress-host': { type: 'string', default: 'localhost' },
    },
  });
  const [customerId, numOfBids = '10', bidIntervalMs = '1000'] = positionals;
  if (customerId === undefined || ![customerId, numOfBids, bidIntervalMs].every((word) => /^\d+$/.test(word))) {
    console.error(USAGE);
    return 1;
  }
  await using driver = await MediaDriver.launchEmbedded();
  await using cluster = await ClusterClient.connect({
    aeronDirectoryName: driver.aeronDirectoryName,
    messageTimeoutNs: '20s',
    ingressChannel: 'aeron:udp',
    ingressEndpoints: ingressEndpoints(values.hostnames.split(','), Number(values['port-base'])),
    egressChannel: `aeron:udp?endpoint=${values['egress-host']}:0`,
    clientName: `customer-${customerId}`,
  });
  await bidInAuction(cluster, {
    customerId: BigInt(customerId),
    numOfBids: Number(numOfBids),
    bidIntervalMs: Number(bidIntervalMs),
    print: (line) => console.log(line),
  });
  return 0;
}

try {
  process.exitCode = await main();
} catch (error) {
  console.error(`${(error as Error).message}\n\n${AeronError.is(error) ? 'Does the cluster run?' : USAGE}`);
  process.exitCode = 1;
}
