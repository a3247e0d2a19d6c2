import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import * as entry from '../../src/entries/sbe.ts';
import { generateTypeScript, parseSchema } from '../../src/sbe/mod.ts';

describe('aeron-ts/sbe', () => {
  it('has each value that generated codecs import', () => {
    const folder = join(ROOT, 'schemas');
    const imported = readdirSync(folder)
      .filter((name) => name.endsWith('.xml'))
      .flatMap((name) => [...generateTypeScript(parseSchema(readFileSync(join(folder, name), 'utf8'))).values()])
      .flatMap((code) => [...code.matchAll(/^(?:im|ex)port \{([^}]*)\} from 'aeron-ts\/sbe'/gm)])
      .flatMap(([, list]) => list!.split(',').map((name) => name.trim()))
      .filter((name) => /^\w+$/.test(name));
    assert(imported.includes('messageCodec'));
    assert.deepEqual([...new Set(imported).difference(new Set(Object.keys(entry)))], []);
  });
});
