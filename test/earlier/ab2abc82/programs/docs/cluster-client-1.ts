import { connectCluster } from 'aeron-ts';

await using client = await connectCluster({ members: ['host0:9000', 'host1:9000', 'host2:9000'] });
await client.send('hello');
