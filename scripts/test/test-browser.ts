import { builtTests, runNodeTests } from '../run.ts';

/** `node build/scripts/test/test-browser.js`: the console in a real browser, which has to be installed. */
process.exit(runNodeTests(builtTests('test/browser'), 1));
