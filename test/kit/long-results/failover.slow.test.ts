import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { KIB } from '../../../src/agrona/internal.ts';
import type { CallError } from '../../../src/kit/mod.ts';
import { simulate } from '../../../src/kit/testing/mod.ts';
import { library } from './library.ts';
import { assertBytes, simulatedLibrary } from './simulated-library.ts';

const SEED = Number(process.env['PROPERTY_SEED'] ?? 1);
const LENGTH = 400_000;
const POINTS = 6;

/**
 * Stops the leader when a share of the time of a read has passed. Each run of the query sees another edition.
 * @returns the edition of the result relative to that at the call, or the code of the error
 */
async function readWithFailover(seed: number, share: number, fault: 'kill' | 'pause', isOvertaken: boolean) {
  const site = simulatedLibrary({ seed, memberCount: 3, isSlow: seed % 3 === 0 });
  const [reader, writer] = [await site.connect<typeof library>(), await site.connect<typeof library>()];
  const pass = (ns: number) => site.world.settleUntil(() => false, ns);
  await site.settled(writer.revise());
  const startNs = site.world.now;
  await site.settled(reader.bytes(LENGTH));
  const readNs = site.world.now - startNs;

  const read = reader.bytes(LENGTH).catch((error: CallError) => error);
  await pass(share * readNs);
  const revised = (isOvertaken ? reader : writer).revise();
  await pass(readNs / 20);
  const leader = site.cluster.leader!;
  leader[fault]();
  await site.settled(Promise.all([revised, writer.revise()]));
  if (fault === 'pause') {
    // It still has the result, and requests for its pieces.
    leader.resume();
  }
  const result = await site.settled(read);
  if (result instanceof Uint8Array) {
    assertBytes(result, result[0]!, LENGTH);
    return result[0] === 1 ? 'first run' : 'second run';
  }
  assert.equal(result.outcome, 'not applied');
  return result.code;
}

describe('A failover in the middle of a long result', () => {
  const outcomesOf = async (fault: 'kill' | 'pause', isOvertaken: boolean): Promise<Set<string>> => {
    const outcomes = new Set<string>();
    for (let point = 0; point < POINTS; point++) {
      outcomes.add(await readWithFailover(SEED + point, (point + 0.5) / (POINTS - 1), fault, isOvertaken));
    }
    return outcomes;
  };

  for (const fault of ['kill', 'pause'] as const) {
    it(`gives the whole result of one run after a ${fault}`, async () => {
      const outcomes = await outcomesOf(fault, false);
      outcomes.delete('first run');
      assert.deepEqual([...outcomes], ['second run']);
    });
  }

  it('gives an error if a second run would see a later command of the same client', async () => {
    const outcomes = await outcomesOf('kill', true);
    outcomes.delete('first run');
    assert.deepEqual([...outcomes], ['QUERY_FAILED']);
  });

  it('keeps results linearizable under the faults of simulate()', async () => {
    let count = 0;
    await simulate(library, {
      seeds: 1,
      async workload(client, draw) {
        const length = draw.between(8 * KIB, 130 * KIB);
        const [bytes] = await Promise.all([client.bytes(length), draw.chance(0.3) && client.edition()]);
        assertBytes(bytes, bytes[0]!, length);
        count++;
        await client.revise();
      },
    });
    assert(count > 0);
  });
});
