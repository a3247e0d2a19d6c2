import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { it, type TestContext } from 'node:test';
import { planOf } from '../../src/cli/deployment/plan.ts';
import { sourceOf } from '../../src/cli/deployment/source.ts';
import { loadStoreVariables } from '../../src/cli/targets/store-variables.ts';
import { parseTarget } from '../../src/cli/targets/target.ts';
import { Shell } from './shell.ts';

const TEXT = 'TOKEN=é\n';
const FILES: Readonly<Record<string, Buffer>> = {
  'UTF-16LE': Buffer.from(`\ufeff${TEXT}`, 'utf16le'),
  'UTF-16BE': Buffer.from(`\ufeff${TEXT}`, 'utf16le').swap16(),
  'windows-1252': Buffer.from(TEXT, 'latin1'),
};
const PATH = 'credentials/env/production/member.env';

async function projectWith(context: TestContext, content: Buffer): Promise<Shell> {
  const shell = new Shell(context);
  const member = { command: 'node server.js', secrets: ['TOKEN'] };
  shell.write('package.json', JSON.stringify({ name: 'shop', aeron: { processes: { member } } }));
  shell.enter('.');
  await shell.lines('credentials init');
  shell.write(PATH, content);
  return shell;
}

it('aeron target add drops the byte order mark of a file of variables', async (context) => {
  const shell = await projectWith(context, Buffer.from(`\ufeff${TEXT}`));
  await shell.lines('target add production 127.0.0.1:9000');
  assert.equal(readFileSync(PATH, 'utf8'), TEXT);
});

for (const [encoding, content] of Object.entries(FILES)) {
  it(`aeron target add refuses a file of variables in ${encoding}, and keeps it`, async (context) => {
    const shell = await projectWith(context, content);
    assert.match(
      (await shell.run('target add production 127.0.0.1:9000')).join(),
      /^1,.*member\.env is not UTF-8 text/s,
    );
    assert.deepEqual(readFileSync(PATH), content);
  });
}

/** What `up` deploys from a backup.env and what `aeron restore` takes from it, each with its warnings. */
function readStore(context: TestContext, text: string): [variables: object, warnings: string][] {
  const shell = new Shell(context);
  for (const path of ['member.key', 'backup.key', 'backup/upload.key', 'env/production/member.env']) {
    shell.write(`credentials/${path}`);
  }
  shell.write('credentials/env/production/backup.env', text);
  const settings = { members: ['a:9000'], backup: 's3://backups/shop' };
  const plan = planOf('shop', { member: { command: 'node server.js' } }, 'production', settings);
  const { secrets, store } = sourceOf(shell.home, plan, {}, shell.home, context.signal);
  assert.deepEqual(store?.variables, secrets['backup']!.variables);
  const ofUp = shell.err.take();
  shell.replace(process, { env: {} });
  loadStoreVariables(parseTarget(shell.home, 'production', settings), settings.backup);
  return [
    [store.variables, ofUp],
    [process.env, shell.err.take().replace(`${shell.home}/`, '')],
  ];
}

for (const [name, end] of Object.entries({ LF: '\n', CRLF: '\r\n', CR: '\r' })) {
  it(`a file of variables with ${name} keeps each # in its value, and a comment there gets a warning`, (context) => {
    const lines = ['# Store', '', ' AWS_ACCESS_KEY_ID=#a#b ', 'AWS_REGION=eu-west-1 # Ireland', '#AWS_PROFILE=a # b'];
    const variables = { AWS_ACCESS_KEY_ID: '#a#b', AWS_REGION: 'eu-west-1 # Ireland' };
    const warning =
      'WARNING: in line 4 of credentials/env/production/backup.env, the # and the text after it are part of the value of ' +
      'AWS_REGION. If they are a comment, move it to a line of its own.\n';
    assert.deepEqual(readStore(context, lines.join(end)), [
      [variables, warning],
      [variables, warning],
    ]);
  });
}

it('a comment on a line of its own is no part of a value, and gets no warning', (context) => {
  const expected = [{ AWS_REGION: 'eu-west-1' }, ''];
  assert.deepEqual(readStore(context, 'AWS_REGION=eu-west-1\n  # Ireland\n'), [expected, expected]);
});

it('an invalid line of a file with CR is named by its number', (context) => {
  assert.throws(() => readStore(context, '# Store\rAWS_REGION=a\rAWS_PROFILE= # none\r'), /line 3 of .* needs a value/);
});

it('aeron target add does not replace a secret whose line is indented', async (context) => {
  const shell = new Shell(context);
  const member = { command: 'node server.js', secrets: ['TOKEN'] };
  shell.write('package.json', JSON.stringify({ name: 'shop', aeron: { processes: { member } } }));
  shell.enter('.');
  await shell.lines('credentials init');
  shell.write('credentials/env/production/member.env', '  TOKEN=mine\n');
  await shell.lines('target add production 127.0.0.1:9000');
  assert.equal(readFileSync('credentials/env/production/member.env', 'utf8'), '  TOKEN=mine\n');
});

it('aeron target add leaves a file of variables with one kind of line end', async (context) => {
  const shell = new Shell(context);
  shell.write(
    'package.json',
    JSON.stringify({ name: 'shop', aeron: { processes: { member: { command: 'node server.js' } } } }),
  );
  shell.enter('.');
  await shell.lines('credentials init');
  shell.write('credentials/env/production/member.env', '# Mine\rA=1\r\nB=2\r\n');
  await shell.lines('target add production 127.0.0.1:9000');
  assert.equal(readFileSync('credentials/env/production/member.env', 'utf8'), '# Mine\nA=1\nB=2\n');
});
