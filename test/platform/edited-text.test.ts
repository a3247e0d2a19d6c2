import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { it } from 'node:test';
import { readEditedText } from '../../src/platform/native/internal.ts';

for (const encoding of ['utf8', 'utf16le'] as const) {
  it(`A file in ${encoding} is read without its byte order mark on every system`, (test) => {
    const folder = mkdtempSync(join(tmpdir(), 'aeron-text-'));
    test.after(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, 'member.env'), '\ufeffTOKEN=é\n', encoding);
    assert.equal(readEditedText(join(folder, 'member.env')), 'TOKEN=é\n');
  });
}
