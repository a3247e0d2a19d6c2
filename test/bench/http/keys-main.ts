/*
 * The memory that a service counts for an idempotency key, beside the memory that it takes, both without the outcome.
 *
 *     npm run build && node --expose-gc build/test/bench/http/keys-main.js [keys=400000]
 */
import { randomUUID } from 'node:crypto';
import { encode, type LogFormat, OutcomeCode, slotKey } from '../../../src/kit/encoding/mod.ts';
import { ScriptedService } from '../../kit/host/core-script.ts';
import { cpuTimeOfMessage, options } from '../program.ts';
import { tally } from './tally.ts';

const BATCH = 100;
const count = BATCH * Math.ceil(Number(options['keys'] ?? 400_000) / BATCH);
const outcomeLength = encode([OutcomeCode.RESULT, { total: 0 }]).length;
/** Keeps earlier services alive, so that they are not collected during a later measurement. */
const scripts: ScriptedService[] = [];

console.log(
  '| key | counted bytes | heap and byte arrays | snapshot bytes | CPU µs per command |\n|---|---|---|---|---|',
);
measure('UUID, log format 5', 5, randomUUID);
measure('UUID, log format 4', 4, randomUUID);
measure('automatic, each in a new slot', 5, () => slotKey(randomUUID(), 1, false));

function measure(name: string, format: LogFormat, newKey: () => string): void {
  const script = new ScriptedService(tally);
  scripts.push(script);
  script.core.useFormat(format);
  const client = script.open();
  const before = memory();
  const cpu = process.cpuUsage();
  for (let done = 0; done < count; done += BATCH) {
    // Keys from the log are flat strings.
    const keys: string[] = structuredClone(Array.from({ length: BATCH }, () => newKey()));
    script.call(
      client,
      done + 1,
      keys.map((key) => [['add', key], { amount: 0 }]),
      done,
    );
  }
  const cpuUs = cpuTimeOfMessage(cpu, count) / 1000;
  const totals = [script.core.keys.length, memory() - before, script.snapshot().length];
  const each = totals.map((total) => Math.round(total / script.core.keys.size) - outcomeLength);
  console.log(`| ${name} | ${each.join(' | ')} | ${cpuUs.toFixed(1)} |`);
}

function memory(): number {
  // The second collection waits until the first has freed its byte arrays.
  globalThis.gc!();
  globalThis.gc!();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}
