import type { Stage } from '../../interop/stage.ts';
import { pipelined, startRedis } from '../peers/redis.ts';
import { CATALOG, STOCK } from './orders.ts';
import type { Shop } from './phases.ts';

/** An order is JSON in a hash, and each index is a sorted set. */
const LIBRARY = `#!lua name=shop
redis.register_function('place', function(keys, args)
  local order = cjson.decode(args[1])
  order.total = 0
  for _, line in ipairs(order.lines) do
    local item = redis.call('HMGET', 'item:' .. line.sku, 'price', 'stock')
    if not item[1] or tonumber(item[2]) < line.quantity then
      return redis.error_reply('out of stock')
    end
    order.total = order.total + item[1] * line.quantity
  end
  for _, line in ipairs(order.lines) do
    redis.call('HINCRBY', 'item:' .. line.sku, 'stock', -line.quantity)
  end
  local time = redis.call('TIME')
  order.id = redis.call('INCR', 'lastId')
  order.at = time[1] * 1000 + math.floor(time[2] / 1000)
  order.status = 'open'
  redis.call('HSET', 'orders', order.id, cjson.encode(order))
  redis.call('ZADD', 'byCustomer:' .. order.customer, order.at, order.id)
  redis.call('ZADD', 'byStatus:open', order.at, order.id)
  return order.total
end)
redis.register_function{function_name='latest', flags={'no-writes'}, callback=function(keys, args)
  return redis.call('HMGET', 'orders', unpack(redis.call('ZRANGE', 'byCustomer:' .. args[1], 0, 19, 'REV')))
end}
redis.register_function('store', function(keys, args)
  redis.call('SET', 'block', args[1])
  return #args[1]
end)`;

export async function redisShop(stage: Stage, program: string): Promise<Shop & AsyncDisposable> {
  const { client } = await startRedis(stage, program, true, LIBRARY);
  const write = pipelined(client, true) as (...words: Parameters<ReturnType<typeof pipelined>>) => Promise<number>;
  await Promise.all(CATALOG.map(({ sku, ...item }) => write('HSET', `item:${sku}`, ...Object.entries(item).flat())));
  return {
    add: () => write('INCR', 'count'),
    place: (input) => write('FCALL', 'place', 0, JSON.stringify(input)),
    latest: async (customer) => (await client.call('FCALL_RO', 'latest', 0, customer)).map((row) => JSON.parse(row)),
    store: (bytes) => write('FCALL', 'store', 0, Buffer.from(bytes.buffer)),
    async totals() {
      const stocks = await Promise.all(CATALOG.map(({ sku }) => client.call('HGET', `item:${sku}`, 'stock')));
      return {
        count: Number(await client.call('GET', 'count')),
        orders: Number(await client.call('HLEN', 'orders')),
        sold: stocks.reduce((sum, stock) => sum + STOCK - Number(stock), 0),
      };
    },
    [Symbol.asyncDispose]: async () => client.disconnect(),
  };
}
