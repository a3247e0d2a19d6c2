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

const members = ['localhost:9000']; // or ['a:9000', 'b:9000', 'c:9000']
await using member = await serve(shop, { member: 0, members, dir: 'data' });
await using client = await connect<typeof shop>({ members });
console.log(await client.buy(2)); // 98: each call is applied once
