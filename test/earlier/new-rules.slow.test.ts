import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { crc32 } from 'node:zlib';
import { ROOT } from '../../scripts/run.ts';
import { unpack } from './packed.ts';
import { EARLIER } from './states.ts';

const scratch = mkdtempSync(join(tmpdir(), 'aeron-new-rules-'));
after(() => rmSync(scratch, { recursive: true, force: true }));

/** Runs the command on a stored directory of 0.7.0, and checks that it leaves every file as it was. */
function run(name: string, ...flags: string[]): { status: number | null; stdout: string; headings: string[] } {
  const dir = mkdtempSync(join(scratch, name));
  unpack(join(EARLIER, 'e501a48d', 'data', `${name}.gz`), dir);
  const files = () =>
    globSync(join(dir, '**'))
      .filter((path) => statSync(path).isFile())
      .map((path) => [path, crc32(readFileSync(path))]);
  const before = files();
  const member = dirname(globSync(join(dir, '*', 'archive'))[0]!);
  const words = [join(ROOT, 'build/dist/aeron.js'), 'what-if', member, '--new-rules', ...flags];
  const { status, stdout, stderr } = spawnSync(process.execPath, words, { encoding: 'utf8' });
  assert.notEqual(stdout, '', stderr);
  assert.deepEqual(files(), before);
  return { status, stdout, headings: stdout.split('\n').filter((line) => /^\S/.test(line)) };
}

describe('aeron what-if --new-rules', () => {
  it('lists each wrong result of log format 9 by its handler, and no call that only follows one', () => {
    const { status, stdout, headings } = run('mistakes');
    assert.deepEqual(headings.slice(0, -1), [
      "command 'begin': 1 call would fail with TIMER_KEY_IN_USE",
      "timer 'refund': 1 call would fail with HANDLER_FAILED, and be retried until the handler succeeds",
      "timer 'publish': 1 call would succeed",
      "command 'proceed': 1 call would fail with READ_ONLY_STATE",
      "command 'pay': 1 call would not be applied again, because the idempotency key is still known",
      "command 'buy': 1 call would have another result, or change other data",
      "timer 'withdraw': 1900 calls would run earlier, before a command",
      'the switch to version 2 at position 34688: 1 value would differ',
    ]);
    assert.match(stdout, /was: +returned "late"[\s\S]*would be: +returned "gone"/);
    assert.equal(status, 2);
  });

  it('lists the calls that a low strictness has tolerated', () => {
    const { status, headings } = run('tolerated');
    assert.deepEqual(headings.slice(0, -1), [
      "command 'readDeclaration': 4 calls would fail with STALE_STATE",
      "command 'changeRow': 2 calls would fail with INVALID_ROW",
      "command 'readLongRange': 2 calls would fail with INVALID_RANGE",
      "command 'growForAMoment': 2 calls would fail with STATE_TOO_LARGE",
    ]);
    assert.equal(status, 2);
  });

  it('runs the module of a definition', () => {
    const module = join(scratch, 'seats.mjs');
    const seats = pathToFileURL(join(EARLIER, 'store', 'seats.mjs'));
    const kit = import.meta.resolve('aeron-ts/kit');
    writeFileSync(
      module,
      `import * as kit from '${kit}'; import { seatsOf } from '${seats}'; export default seatsOf(kit);`,
    );
    const { stdout } = run('seats', '--service', module);
    assert.match(stdout, /^Nothing differs in [1-9]\d* calls/);
  });

  it('says when nothing differs, and when nothing was compared', () => {
    const same = run('releases');
    assert.match(same.stdout, /^Nothing differs in [1-9]\d* calls/);
    const empty = run('releases', '--to', '0');
    assert.match(empty.stdout, /^Nothing was compared: this part of the log has no calls/);
    assert.deepEqual([same.status, empty.status], [0, 1]);
  });
});
