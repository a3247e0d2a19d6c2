import { Aeron, MediaDriver } from 'aeron-ts';

await using pricing = await MediaDriver.launchEmbedded({
  resolverName: 'pricing',
  resolverInterface: '127.0.0.1:8050',
});
await using orders = await MediaDriver.launchEmbedded({
  resolverName: 'orders',
  resolverInterface: '127.0.0.1:8051',
  resolverBootstrapNeighbor: '127.0.0.1:8050',
});

await using aeron = await Aeron.connect({ aeronDirectoryName: orders.aeronDirectoryName });
await aeron.addPublication('aeron:udp?endpoint=pricing:20121', 1001);
