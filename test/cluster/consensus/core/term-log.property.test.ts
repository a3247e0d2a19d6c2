import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { TermLog } from '../../../../src/cluster/consensus/core/term-log.ts';
import { Disk } from './core-node.ts';

const FIRST = { leadershipTermId: -1, termBaseLogPosition: 0 };

function newLog() {
  const disk = new Disk();
  const writes: string[] = [];
  const log = new TermLog([], {
    appendTerm: (entry) => disk.appendTerm(entry),
    commitTerm: (id, position) => {
      writes.push(`${id} ends at ${position}`);
      disk.commitTerm(id, position);
    },
  });
  const terms = () =>
    disk.terms.map((term) => `${term.leadershipTermId}:${term.termBaseLogPosition}..${term.logPosition}`);
  return { disk, log, writes, terms };
}

describe('the terms that a member knows', () => {
  it('are those of its recording log, and follow each other without a gap', async () => {
    const step = fc.record({ terms: fc.nat(3), length: fc.nat(2), isEnded: fc.boolean(), cut: fc.option(fc.nat(3)) });
    await fc.assert(
      fc.property(fc.array(step), (steps) => {
        const { disk, log } = newLog();
        let position = 0;
        for (const { terms, length, isEnded, cut } of steps) {
          const id = (log.last?.leadershipTermId ?? 0) + terms;
          log.ensureCoherent(FIRST, id, position, isEnded ? position + length : -1);
          position += length;
          if (cut !== null) {
            position = Math.max(0, position - cut);
            const removed = log.truncate(position);
            disk.terms = disk.terms.filter(({ leadershipTermId }) => !removed.includes(leadershipTermId));
            assert.equal(log.last?.logPosition, position);
          }
          assert.deepEqual(
            disk.terms.map((_, each) => log.find(each)),
            disk.terms,
          );
          for (const { leadershipTermId, logPosition } of disk.terms.slice(0, -1)) {
            assert.equal(log.endOf(leadershipTermId), logPosition);
          }
        }
      }),
    );
  });

  it('begin with that of the snapshot, and include at most a thousand empty ones in a row', () => {
    const { log, terms } = newLog();
    log.ensureCoherent({ leadershipTermId: 5, termBaseLogPosition: 64 }, 7, 128, -1);
    assert.deepEqual(terms(), ['5:64..64', '6:64..128', '7:128..-1']);
    log.ensureCoherent(FIRST, 5000, 256, -1);
    assert.deepEqual([terms().length, terms()[2], terms()[3]], [1004, '7:128..256', '4000:256..256']);
    const empty = newLog();
    empty.log.ensureCoherent(FIRST, 5000, 0, -1);
    assert.equal(empty.terms().length, 1001);
  });

  it('are written only when they change', () => {
    const { log, writes } = newLog();
    log.ensureCoherent(FIRST, 0, 0, 64);
    log.commit(0, 64);
    log.commit(3, 64);
    log.ensureCoherent(FIRST, 0, 0, -1);
    assert.deepEqual(writes, ['0 ends at 64']);
  });
});
