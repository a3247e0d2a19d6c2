import { Aeron, messages, send } from 'aeron-ts/client';
import { SimulatedMediaDriver, SimulatedWorld } from 'aeron-ts/simulation';

const world = new SimulatedWorld({ seed: 42, links: { latencyNs: 200_000, loss: 0.1 } });
const a = SimulatedMediaDriver.launch(world.host('a', { addresses: ['10.0.0.1'] }));
const b = SimulatedMediaDriver.launch(world.host('b', { addresses: ['10.0.0.2'] }));
const channel = 'aeron:udp?endpoint=10.0.0.2:20121';
let isDone = false;

async function publish(): Promise<void> {
  const aeron = await Aeron.connect({ platform: a.host.process('publisher').platform });
  await send(await aeron.addPublication(channel, 1001), 'hello');
}

async function subscribe(): Promise<void> {
  const aeron = await Aeron.connect({ platform: b.host.process('subscriber').platform });
  for await (const message of messages(await aeron.addSubscription(channel, 1001))) {
    console.log(new TextDecoder().decode(message.data));
    isDone = true;
    break;
  }
}

subscribe();
publish();
await world.settleUntil(() => isDone, 10e9); // at most ten seconds of virtual time
