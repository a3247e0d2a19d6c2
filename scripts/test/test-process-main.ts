import './test-seed.ts';
import { beforeEach, it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { NEXT_FILE, send } from './test-reporter.ts';

// Runs the test files named on the command line, one after the other.
beforeEach(({ name }) => send('start', name));
for (const [index, file] of process.argv.slice(2).entries()) {
  if (index > 0) {
    await new Promise((resolve) => it(NEXT_FILE, resolve));
    await setImmediate();
  }
  await import(pathToFileURL(file).href).catch((error) => it('loads', () => Promise.reject(error)));
}
