import assert from 'node:assert/strict';
import { it } from 'node:test';
import { newErrorPrinter } from '../../src/launch/error-printer.ts';
import { newLog } from '../../src/launch/log.ts';

/** A log that collects its entries, without time and level. */
const into = (printed: string[]) =>
  newLog(
    { format: 'text', logger: (line) => printed.push(line.replace(/^\S+ \w+ /, '').replaceAll('\n', '|')) },
    { epochTimeMs: () => 0 },
  );

it('Errors from the same place are printed once in ten seconds, with their number', () => {
  let nowMs = 1000;
  const printed: string[] = [];
  const print = newErrorPrinter({ epochTimeMs: () => nowMs }, into(printed));
  for (let i = 1; i <= 1000; i++) {
    print('service 0', `Error: order ${i}\n    at place (orders.js:5:7)`);
    print('service 0', `Error: other ${i}\n    at place (orders.js:9:7)`);
  }
  print('archive', 'WARN - full');
  nowMs += 10_000;
  print('service 0', 'Error: order 1001\n    at place (orders.js:5:7)');
  print('archive', 'WARN - full');
  assert.deepEqual(printed, [
    'service 0: Error: order 1|    at place (orders.js:5:7)',
    'service 0: Error: other 1|    at place (orders.js:9:7)',
    'archive: WARN - full',
    'service 0 (and 999 like this since the last one): Error: order 1001|    at place (orders.js:5:7)',
    'archive: WARN - full',
  ]);
});

it('Warnings that differ only in numbers are printed once in ten seconds', () => {
  const printed: string[] = [];
  const print = newErrorPrinter({ epochTimeMs: () => 1000 }, into(printed));
  for (let port = 40_000; port < 40_080; port++) {
    print('consensus module', `ClusterEvent: WARN - client at localhost:${port} was rejected`);
  }
  assert.deepEqual(printed, ['consensus module: ClusterEvent: WARN - client at localhost:40000 was rejected']);
});

it('The printer remembers at most 1000 kinds of errors', () => {
  let printed = 0;
  const print = newErrorPrinter({ epochTimeMs: () => 1000 }, () => printed++);
  const countAfter = (...components: number[]) => {
    components.forEach((component) => void print(`service ${component}`, 'WARN - slow'));
    return printed;
  };
  assert.deepEqual([countAfter(...Array(1000).keys(), 0), countAfter(1000, 0)], [1000, 1002]);
});
