import { connectCluster, serveMember } from 'aeron-ts';

const members = [process.argv[2] ?? 'localhost:9000'];
const service = new URL('./service.ts', import.meta.url);
await using _member = await serveMember({ member: 0, members, dir: 'data', service });
await using client = await connectCluster({ members });
await client.send('2');
for await (const { data } of client.messages()) {
  console.log(new TextDecoder().decode(data)); // 98
  break;
}
