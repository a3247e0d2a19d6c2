import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { strayFormatNumbers } from '../../scripts/check/format-numbers.ts';

const problemsIn = (text: string, path = 'kit/host/planted.ts'): string[] => strayFormatNumbers([{ path, text }]);

describe('the check for numbers of log formats', () => {
  it('finds comparisons, constants and arguments', () => {
    for (const text of [
      'if (core.format >= 5) {}',
      'return this.transaction.rules.format === 1;',
      'return 6 <= this.#p.core.format;',
      'return digest.newestFormat() !== 9;',
      'return knownFormat < NEWEST_FORMAT;',
      'return PREVIOUS_FORMAT === known;',
      'const READ_FORMAT = 5;',
      'const FORMAT_OF_READS = 5;',
      'const SWITCH_FORMAT: LogFormat = 4;',
      'const last = NEWEST_FORMAT - 1;',
      'const known = digest.newestFormat() ?? 1;',
      'const first = 6 as LogFormat;',
      'switch (core.format) {\n  case 7:\n}',
      'new ServiceCore(oldest, initialStateOf(oldest), this.#report, 1);',
      'new TrackedState(state, 9);',
      'rulesOfFormat(9).tables;',
      'core.useFormat(9);',
      'this.#leader.messages.useFormat(nowMs, 4);',
    ]) {
      assert.equal(problemsIn(text).length, 1, text);
    }
    assert.match(
      problemsIn('writeMemberCount(directory, { members, format: 1 });', 'operations/restore.ts').join(),
      /^operations\/restore.ts: has `format: 1`; name the rule in kit\/encoding\/log-format.ts/,
    );
  });

  it('accepts rules, comments, the table and the formats of other files', () => {
    assert.deepEqual(problemsIn('// format === 1\nconst f = (format = NEWEST_FORMAT) => rules.tables ? 1 : 0;'), []);
    assert.deepEqual(problemsIn('const newest = () => NEWEST_FORMAT; new ServiceCore(a, b(1, 2), c, format, 0);'), []);
    for (const path of [
      'kit/encoding/log-format.ts',
      'kit/code/release/release-file.ts',
      'operations/backup-file.ts',
    ]) {
      assert.deepEqual(problemsIn('return format === 1;', path), []);
    }
  });
});
