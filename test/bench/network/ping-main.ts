/** Echoes datagrams at `address`, or with `role=client` measures the round trip to it. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Measure } from '../measurement.ts';
import { options } from '../program.ts';
import { median } from '../table.ts';
import { answer } from './answer.ts';

const PORT: number = 8000;
const PINGS: number = 40;
const address = options['address']!;
const socket = createSocket('udp4');

async function ping({ seconds }: Measure): Promise<Measure> {
  const timesNs: number[] = [];
  socket.on('message', (sentMs) => timesNs.push((performance.now() - Number(String(sentMs))) * 1e6));
  for (let i = 0; i < PINGS; i++) {
    socket.send(String(performance.now()), PORT, address);
    await sleep((seconds! * 1000) / PINGS);
  }
  socket.removeAllListeners('message');
  timesNs.sort((a, b) => a - b);
  return { min: timesNs[0] ?? Infinity, p50: median(timesNs) ?? Infinity };
}

if (options['role'] !== 'client') {
  socket.on('message', (message, from) => socket.send(message, from.port, from.address));
  await once(socket.bind(PORT, address), 'listening');
}
await answer({ ping });
