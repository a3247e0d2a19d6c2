import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { DigestJournal } from '../../../src/cluster/service/mod.ts';
import { SimulatedWorld } from '../../../src/simulation/mod.ts';

/** Entry `n` has the position 100 n, the time n and the hash -n. */
function journalOf(count: number, neededFrom = 0) {
  const { files } = new SimulatedWorld({ seed: 1 }).host('member').process('service').platform;
  const open = () => new DigestJournal(files, '/data/digests', () => neededFrom);
  const writer = open();
  for (let n = 1; n <= count; n++) {
    writer.write(100 * n, n, -n);
  }
  return { files, open, writer };
}

describe('The digest journal', () => {
  it('is read across segments while it is written', () => {
    const { open, writer } = journalOf(40_000);
    const reader = open();
    for (let n = 9; n <= 40_000; n++) {
      assert.equal(reader.read(100 * n, n), -n);
    }
    assert.equal(reader.read(5_000_000, 50_000), 'end');
    writer.write(5_000_000, 50_000, 7);
    assert.equal(reader.read(5_000_000, 50_000), 7);
  });

  it('deletes only the segments that no replay needs', () => {
    const reader = journalOf(40_000, 2_000_000).open();
    assert.deepEqual([reader.read(100, 1), reader.read(2_000_000, 20_000)], ['gap', -20_000]);
  });

  it('takes no damaged record for evidence', () => {
    const { files, open, writer } = journalOf(3);
    writer.close();
    const intact = files.readWhole('/data/digests/100');
    for (let index = 24; index < 48; index++) {
      files.writeWhole('/data/digests/100', intact.with(index, intact[index]! ^ 0x40));
      const reader = open();
      assert.deepEqual([reader.read(100, 1), reader.read(200, 2)], [-1, 'end']);
    }
  });

  it('continues after a segment that a power failure has cut short', () => {
    const { files, open, writer } = journalOf(3);
    writer.close();
    files.writeWhole('/data/digests/100', files.readWhole('/data/digests/100').slice(0, 30));
    open().write(200, 2, 9);
    const reader = open();
    assert.deepEqual([reader.read(100, 1), reader.read(200, 2)], [-1, 9]);
  });

  it('replaces the records of entries that were truncated from the log', () => {
    const { open, writer } = journalOf(20_000);
    writer.close();
    assert.deepEqual([open().read(200, 30_000), open().read(250, 30_000)], ['end', 'end']);
    open().write(200, 30_000, 9);
    const reader = open();
    assert.deepEqual([reader.read(100, 1), reader.read(200, 30_000), reader.read(300, 3)], [-1, 9, 'end']);
  });
});
