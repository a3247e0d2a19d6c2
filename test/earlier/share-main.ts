// `node build/test/earlier/share-main.js` replaces each file that is already stored by a line in its state's shared.tsv.
import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { duplicates, EARLIER } from './states.ts';

for (const { state, path, original } of duplicates()) {
  appendFileSync(join(EARLIER, state, 'shared.tsv'), `${path}\t${original}\n`);
  rmSync(join(EARLIER, state, path));
}
