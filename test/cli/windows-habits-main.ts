import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { after, before, describe, it, type TestContext } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { runCommandLine } from '../../src/cli/run-command-line.ts';
import { authenticateOf } from '../../src/cli/service/login-flags.ts';
import { checkQuoting, quoted } from '../../src/cli/shell-words.ts';
import { loadStoreVariables } from '../../src/cli/targets/store-variables.ts';
import { parseTarget } from '../../src/cli/targets/target.ts';
import { findServiceSource } from '../../src/dev/mod.ts';
import { storedPathOf } from '../../src/platform/native/internal.ts';
import { unpack } from '../earlier/packed.ts';

/* Tests for the Node.js of Windows, with arguments and files as its shells and editors deliver them. */

function write(path: string, text: string, encoding: BufferEncoding = 'utf8'): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text, encoding);
  return resolve(path);
}

async function errorsOf(test: TestContext, ...words: string[]): Promise<string> {
  const { mock } = test.mock.method(console, 'error', () => {});
  await runCommandLine(words);
  mock.restore();
  return mock.calls.map((call) => call.arguments[0]).join('\n');
}

describe('The command line on Windows', () => {
  const home = realpathSync.native(mkdtempSync(join(tmpdir(), 'aeron Zoë ')));
  before(() => {
    process.chdir(home);
    const aeron = {
      service: 'src\\Bank.ts',
      targets: { local: { members: ['localhost:9000'] } },
      processes: { member: { command: 'node server.js', secrets: ['TOKEN'] } },
    };
    write('package.json', `\ufeff${JSON.stringify({ name: 'bank', aeron })}\r\n`);
  });
  after(() => {
    process.chdir(tmpdir());
    rmSync(home, { recursive: true });
  });

  it('explains arguments that a shell has changed', async (test) => {
    assert.match(await errorsOf(test, 'call', 'balance', "'eve'"), /single quotes/);
    assert.match(await errorsOf(test, 'backup', "--to='my", "backups'"), /single quotes/);
    assert.match(await errorsOf(test, 'backup', '--to', 'C:\\my backups" --keep 7'), /remove the backslash/);
    assert.match(await errorsOf(test, 'error-stat', '-Daeron', '.dir=C:\\a'), /"-Daeron\.dir=\.\.\."/);
    assert.match(await errorsOf(test, 'call', 'a', '{b:1}', '--target', 'local'), /'{\\"account.* before 7\.3/);
  });

  it('accepts quotes that are meant', () => {
    checkQuoting(["C:\\O'Brien\\", "'s-Hertogenbosch", '"eve"', '"\'a\'"', '{"a":"5\\" b"}', 'accounts.get("eve")']);
  });

  it('suggests commands that cmd.exe can run', () => {
    assert.equal(quoted('my keys\\operator.key'), '"my keys\\operator.key"');
    assert.equal(quoted('5" disks\\'), '"5\\" disks\\\\"');
  });

  it('takes a drive for neither a host nor a URL', async (test) => {
    assert.match(await errorsOf(test, 'deploy', resolve('no.ts'), '--target', 'local'), /no\.ts is not a file/);
    const key = generateKeyPairSync('ed25519').publicKey.export({ type: 'spki', format: 'pem' });
    assert.ok(
      await authenticateOf({ 'jwt-keys': write('key.pem', String(key)), 'jwt-issuer': 'a', 'jwt-audience': 'b' }),
    );
  });

  it('finds the service despite a byte order mark, and in any letter case', () => {
    const source = write('src/Bank.ts', '');
    assert.equal(findServiceSource(), 'src\\Bank.ts');
    assert.equal(storedPathOf(source.toLowerCase()), source);
  });

  it('recovers from a directory that is confirmed in another letter case', async (test) => {
    unpack(join(ROOT, 'test/earlier/cd6ada45/data/book.gz'), 'Old');
    assert.equal(await errorsOf(test, 'recover', 'Old\\book-0\\', '--to', 'book-0', '--confirm', 'old\\book-0'), '');
  });

  it('reads the first variable after a byte order mark, and refuses the UTF-16 of PowerShell', () => {
    const backup = 's3://backups/bank';
    const load = (encoding: BufferEncoding) => {
      write('credentials/env/local/backup.env', '\ufeffAWS_REGION=eu-west-1\r\n', encoding);
      loadStoreVariables(parseTarget(home, 'local', { members: ['a:9000'], backup }), backup);
    };
    delete process.env['AWS_ACCESS_KEY_ID'];
    assert.throws(() => load('utf16le'), /backup\.env is not UTF-8 text/);
    load('utf8');
    assert.equal(process.env['AWS_REGION'], 'eu-west-1');
  });

  it('keeps a secret that follows a byte order mark', async () => {
    const path = write('credentials/env/local/member.env', '\ufeffTOKEN=mine\r\n');
    assert.equal(await runCommandLine(['credentials', 'init']), 0);
    assert.equal(await runCommandLine(['target', 'add', 'local']), 0);
    assert.equal(readFileSync(path, 'utf8'), 'TOKEN=mine\n');
  });
});
