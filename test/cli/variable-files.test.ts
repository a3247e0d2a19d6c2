import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { it } from 'node:test';
import { Shell } from './shell.ts';

const TEXT = 'TOKEN=é\n';
const FILES: Readonly<Record<string, Buffer>> = {
  'UTF-8 with a byte order mark': Buffer.from(`\ufeff${TEXT}`),
  'UTF-16LE': Buffer.from(`\ufeff${TEXT}`, 'utf16le'),
  'UTF-16BE': Buffer.from(`\ufeff${TEXT}`, 'utf16le').swap16(),
  'windows-1252': Buffer.from(TEXT, 'latin1'),
};

for (const [encoding, content] of Object.entries(FILES)) {
  it(`aeron target add converts a complete file of variables from ${encoding} to plain UTF-8`, async (context) => {
    const shell = new Shell(context);
    const path = 'credentials/env/production/member.env';
    const member = { command: 'node server.js', secrets: ['TOKEN'] };
    shell.write('package.json', JSON.stringify({ name: 'shop', aeron: { processes: { member } } }));
    shell.enter('.');
    await shell.lines('credentials init');
    shell.write(path, content);
    await shell.lines('target add production 127.0.0.1:9000');
    assert.equal(readFileSync(path, 'utf8'), TEXT);
  });
}
