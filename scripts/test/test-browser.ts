import { builtTests } from '../run.ts';
import { runTests } from './run-tests.ts';

/** `node build/scripts/test/test-browser.js`: the console in a real browser, which has to be installed. */
const groups = builtTests('test/browser').map((file) => [file]);
process.exitCode = await runTests(groups, { concurrency: 1 });
