import assert from 'node:assert/strict';
import { posix, win32 } from 'node:path';
import { describe, it } from 'node:test';
import { anchorPath, parentOf, pathOfUrl, resolvePath, withSlashes } from '../../src/platform/paths/mod.ts';

const TAILS: readonly string[] = ['', 'a', 'a b\\c', 'a/b\\', '.\\a\\\\b', '..\\..\\..\\a', 'a/../b/.'];

describe('paths', () => {
  it('resolve as in node:path on Windows', () => {
    for (const base of ['C:\\Users\\Ada L', 'C:\\', '\\\\server\\share\\base']) {
      for (const path of ['', '\\', '/', 'D:\\', 'D:/', '\\\\nas\\data\\'].flatMap((root) =>
        TAILS.map((tail) => root + tail),
      )) {
        assert.equal(
          resolvePath(path, () => base, true),
          win32.resolve(base, path).replaceAll('\\', '/'),
          `${path} in ${base}`,
        );
      }
    }
  });

  it('have one spelling on Windows', () => {
    for (const path of ['c:\\base\\a', 'C:a', '\\\\?\\C:\\base\\a', '/base/a/']) {
      assert.equal(
        anchorPath(path, () => 'c:\\base', true),
        'C:/base/a',
      );
    }
    assert.equal(withSlashes('\\\\?\\UNC\\nas\\data\\a', true), '//nas/data/a');
  });

  it('keep backslashes, colons and the meaning of .. on other systems', () => {
    for (const path of [...TAILS, 'C:\\a', '//a/b/..']) {
      assert.equal(
        resolvePath(path, () => '/base', false),
        posix.resolve('/base', path),
      );
    }
    assert.equal(anchorPath('/link/../a/', assert.fail, false), '/link/../a');
    assert.equal(resolvePath('/a', assert.fail, false), '/a');
  });

  it('have parents up to their root', () => {
    const paths = ['C:\\a\\b\\', 'C:\\a', 'C:/', '\\\\nas\\data\\a', '//nas/data/', 'a\\b', 'a', '.', '/a', '/'];
    assert.deepEqual(
      paths.map((path) => parentOf(path, true)),
      ['C:/a', 'C:/', 'C:/', '//nas/data/', '//nas/data/', 'a', '.', '.', '/', '/'],
    );
  });

  it('come from file URLs', () => {
    assert.equal(pathOfUrl('file:///C:/Ada%20L/a%23.js?v=1', true), 'C:/Ada L/a#.js');
    assert.equal(pathOfUrl('file://nas/data/a.js', true), '//nas/data/a.js');
    assert.equal(pathOfUrl('file:///C:/a.js', false), '/C:/a.js');
  });
});
