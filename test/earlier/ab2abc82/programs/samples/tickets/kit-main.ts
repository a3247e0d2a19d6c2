import { connect, defineService, Rejection, serve } from 'aeron-ts/kit';

const shop = defineService({
  name: 'shop',
  state: () => ({ tickets: 100 }),
  commands: {
    buy(state, count: number) {
      if (count > state.tickets) throw new Rejection('SOLD_OUT');
      return (state.tickets -= count);
    },
  },
});

const members = [process.argv[2] ?? 'localhost:9000']; // or three hosts
await using _member = await serve(shop, { member: 0, members, dir: 'data' });
await using client = await connect<typeof shop>({ members });
console.log(await client.buy(2)); // 98: each call is applied once
