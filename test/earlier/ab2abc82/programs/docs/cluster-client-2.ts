import { ClusterClient } from 'aeron-ts/cluster';
import { MediaDriver } from 'aeron-ts/launch';

await using driver = await MediaDriver.launchEmbedded();
await using cluster = await ClusterClient.connect({
  aeronDirectoryName: driver.aeronDirectoryName,
  ingressChannel: 'aeron:udp',
  ingressEndpoints: '0=localhost:9002,1=localhost:9102,2=localhost:9202',
  egressChannel: 'aeron:udp?endpoint=localhost:0',
});

await cluster.send('hello');                          // or a Uint8Array; waits for a leader when there is none
for await (const { data, timestamp } of cluster.messages()) {
  console.log(new TextDecoder().decode(data));        // a copy: it may be kept
}
