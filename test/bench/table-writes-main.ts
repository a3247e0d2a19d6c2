/*
 * Times one insert with a transaction, with schemas and beside live queries that it does not affect:
 *
 *     npm run bundle && BENCH_BASELINE=<a built clone> node build/test/bench/table-writes-main.js
 *
 * The sides take turns. Each figure is the median of its rounds, in CPU time.
 */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { z } from 'zod';
import { ROOT } from '../../scripts/run.ts';
import { headingOf, median, rowOf } from './table.ts';

type Kit = typeof import('../../src/kit/state/mod.ts') & typeof import('../../src/kit/table/mod.ts');
type Row = { id: number; owner: string; at: number; tags?: string[] };

const ROUNDS = 9;
const INSERTS = 10_000;
const Flat = z.object({ id: z.number(), owner: z.string(), at: z.number() });
const CASES: Record<string, { schema?: z.ZodType<Row>; tags?: string[]; watches?: number }> = {
  'No schema': {},
  Zod: { schema: Flat },
  'Zod, with an array': { schema: Flat.extend({ tags: z.array(z.string()) }), tags: ['a', 'b'] },
  'No schema, beside 10,000 watches of ranges': { watches: 10_000 },
};

const baseline = process.env['BENCH_BASELINE'];
const kits = await Promise.all([ROOT, ...(baseline === undefined ? [] : [baseline])].map(load));
console.log(headingOf(['Insert, µs', ...['this clone', 'baseline'].slice(0, kits.length)]));
for (const [title, options] of Object.entries(CASES)) {
  const sides = kits.map((kit) => roundsOf(kit, options));
  const rounds = Array.from({ length: ROUNDS }, () => sides.map((round) => round()));
  const medians = sides.map((_, side) => median(rounds.map((times) => times[side]!).sort((a, b) => a - b)));
  console.log(rowOf([title, ...medians.map((time) => time.toFixed(1))]));
}

async function load(root: string): Promise<Kit> {
  const module = (name: string) => import(pathToFileURL(join(root, 'build/src/kit', name, 'mod.js')).href);
  return { ...(await module('state')), ...(await module('table')) };
}

function roundsOf(
  { table, TrackedState, ReadIndex, Reads }: Kit,
  { schema, tags, watches = 0 }: (typeof CASES)[string],
) {
  const state = new TrackedState({
    rows: table(schema ?? ((row: Row) => row), { key: 'id', indexes: { byAt: 'at' } }),
  });
  const index = new ReadIndex(() => {
    throw new Error('an insert has affected a watch');
  });
  for (let i = 0; i < watches; i++) {
    const reads = new Reads();
    state.recordReads(reads);
    state.readable.rows.byAt.range({ gt: 1e9 + i, limit: 20 });
    state.rollback();
    index.add(reads, reads);
  }
  state.recordReads(undefined);
  state.reportCommits(watches > 0 ? index : undefined);
  let id = 0;
  return () => {
    const before = process.cpuUsage();
    for (let i = 0; i < INSERTS; i++) {
      state.writable.rows.insert({ id: ++id, owner: 'ada', at: id, ...(tags && { tags }) });
      state.commit();
    }
    const { user, system } = process.cpuUsage(before);
    return (user + system) / INSERTS;
  };
}
