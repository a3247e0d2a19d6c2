import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { FileSystem } from '../../src/platform/mod.ts';
import { type SimulatedProcess, SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import { enforceWindowsFileRules } from '../../src/platform/simulated/windows-file-rules.ts';

type Action = (files: FileSystem) => unknown;

const CONTENT = new Uint8Array(4096);
const map: Action = (files) => files.map('/data/a', { readOnly: true });
const open: Action = (files) => files.open('/data/a', 'r');
const openAndRemove: Action = (files) => [open(files), files.remove('/data/a')];

const REFUSED: Readonly<Record<string, readonly [hold: Action, action: Action, code?: string]>> = {
  'delete a mapped file': [map, (files) => files.remove('/data/a')],
  'delete the directory of a mapped file': [map, (files) => files.removeTree('/data')],
  'shorten a mapped file': [map, (files) => files.open('/data/a', 'r+').truncate(1)],
  'overwrite a mapped file': [map, (files) => files.writeWhole('/data/a', CONTENT)],
  'replace a mapped file': [map, (files) => files.rename('/b', '/data/a')],
  'replace an open file': [open, (files) => files.rename('/b', '/data/a')],
  'rename the directory of an open file': [open, (files) => files.rename('/data', '/moved')],
  'delete the directory of an open file': [open, (files) => files.removeTree('/data'), 'ENOTEMPTY'],
  'reuse the name of a deleted, open file': [openAndRemove, (files) => files.writeWhole('/data/a', CONTENT)],
};

function newHost(hasRules: boolean): { files: FileSystem; other: SimulatedProcess } {
  const end = hasRules ? enforceWindowsFileRules() : undefined;
  const host = new SimulatedWorld({ seed: 1 }).host('a');
  end?.();
  const { files } = host.process('own').platform;
  files.makeDirectories('/data');
  files.writeWhole('/data/a', CONTENT);
  files.writeWhole('/b', CONTENT);
  return { files, other: host.process('other') };
}

describe("Windows' file rules", () => {
  for (const [title, [hold, action, code = 'EPERM']] of Object.entries(REFUSED)) {
    it(`refuse to ${title} until its process has ended`, () => {
      const { files, other } = newHost(true);
      hold(other.platform.files);
      assert.throws(() => action(files), { code });
      other.kill();
      action(files);
    });
  }

  it('refuse some names, to replace a directory, and to sync without write access, unlike other hosts', () => {
    const names = ['12:00', 'a?', 'a.', 'NUL.key', 'com1', 'B'];
    const actions: Action[] = [
      ...names.map(
        (name): Action =>
          (files) =>
            files.writeWhole(`/${name}`, CONTENT),
      ),
      (files) => files.makeDirectories('/aux/a'),
      (files) => files.rename('/b', '/b*'),
      (files) => files.rename('/data', '/tmp'),
      (files) => files.open('/b', 'r').sync(true),
    ];
    for (const action of actions) {
      assert.throws(() => action(newHost(true).files), /Windows cannot/);
      action(newHost(false).files);
    }
  });

  it('let a mapped file grow, be renamed, and leave the volume of the drivers', () => {
    const { files } = newHost(true);
    map(files);
    files.open('/data/a', 'r+').truncate(8192);
    files.rename('/data/a', '/c');
    files.createMapped('/dev/shm/a', 4096);
    files.remove('/dev/shm/a');
    files.createMapped('/dev/shm/a', 4096);
  });
});
