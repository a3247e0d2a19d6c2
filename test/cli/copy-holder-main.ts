/* Holds a temporary copy, and exits abruptly when its input ends. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { withTemporaryDirectory } from '../../src/operations/temporary/mod.ts';

await withTemporaryDirectory(async (directory) => {
  writeFileSync(join(directory, 'log'), 'secret');
  console.log(dirname(directory));
  await once(process.stdin.resume(), 'end');
  process.exit(3);
});
