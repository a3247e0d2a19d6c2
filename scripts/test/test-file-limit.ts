import { isMainThread } from 'node:worker_threads';
import { endAfter } from './end-after.ts';

/** Time limit of a test file, several times as long as the slowest one takes. */
const LIMIT_MINUTES = 10;
const GRACE_MS = 30_000;

// Loaded before each test file. Without it, a file that leaves something running would never end, nor would the run.
if (isMainThread && process.env['NODE_TEST_CONTEXT'] !== undefined) {
  endAfter(
    LIMIT_MINUTES * 60_000,
    GRACE_MS,
    `ended after ${LIMIT_MINUTES} minutes: ${process.argv[1]}; something in it is still running`,
  );
}
