import assert from 'node:assert/strict';
import { it } from 'node:test';
import { ErrorPrinter } from '../../src/launch/error-printer.ts';

it('Errors from the same place are printed once in ten seconds, with their number', () => {
  let nowMs = 1000;
  const printed: string[] = [];
  const printer = new ErrorPrinter({ epochTimeMs: () => nowMs }, (text) => printed.push(text.replaceAll('\n', '|')));
  for (let i = 1; i <= 1000; i++) {
    printer.print('service 0', `Error: order ${i}\n    at place (orders.js:5:7)`);
    printer.print('service 0', `Error: other ${i}\n    at place (orders.js:9:7)`);
  }
  printer.print('archive', 'WARN - full');
  nowMs += 10_000;
  printer.print('service 0', 'Error: order 1001\n    at place (orders.js:5:7)');
  printer.print('archive', 'WARN - full');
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
  const printer = new ErrorPrinter({ epochTimeMs: () => 1000 }, (text) => printed.push(text));
  for (let port = 40_000; port < 40_080; port++) {
    printer.print('consensus module', `ClusterEvent: WARN - client at localhost:${port} was rejected`);
  }
  assert.deepEqual(printed, ['consensus module: ClusterEvent: WARN - client at localhost:40000 was rejected']);
});

it('The printer remembers at most 1000 kinds of errors', () => {
  let printed = 0;
  const printer = new ErrorPrinter({ epochTimeMs: () => 1000 }, () => printed++);
  const countAfter = (...components: number[]) => {
    components.forEach((component) => void printer.print(`service ${component}`, 'WARN - slow'));
    return printed;
  };
  assert.deepEqual([countAfter(...Array(1000).keys(), 0), countAfter(1000, 0)], [1000, 1002]);
});
