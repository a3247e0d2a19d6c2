/**
 * The CPU time of an order without a cluster: validating the input, the handler, and the commit with its digest. It is the median of
 * the last seven rounds of 10,000 before the table has `orders` rows.
 */
import { equal } from 'node:assert/strict';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { TrackedState } from '../../../src/kit/state/mod.ts';
import { table } from '../../../src/kit/table/mod.ts';
import { cpuTimeOfMessage, options } from '../program.ts';
import { Input, initialState, nthOrder, place, totalOf } from './orders.ts';

const ROUND = 10_000;
const count = Number(options['orders'] ?? 100_000);
const state = new TrackedState(initialState(table));
const times: number[] = [];
for (let n = 0; n < count;) {
  const before = process.cpuUsage();
  for (const end = n + ROUND; n < end; n++) {
    const input = Input.parse(nthOrder(n));
    equal(place(state.writable, input, 1.8e12 + n), totalOf(input));
    state.commit();
  }
  times.push(cpuTimeOfMessage(before, ROUND));
}
setFlagsFromString('--expose-gc');
// The first collection frees buffers in the background, and the second waits for that.
runInNewContext('gc(); gc()');
const { heapUsed, arrayBuffers } = process.memoryUsage();
const median = times.slice(-7).sort((a, b) => a - b)[3];
console.log(`RESULT handler=${median} row-bytes=${Math.round((heapUsed + arrayBuffers) / count)} hash=${state.hash}`);
