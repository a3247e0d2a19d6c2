/**
 * `node build/test/bench/statistics-main.js [runs]`: measures what counting for the console and the metrics adds to a run of a
 * handler, and how long the estimate of the size of a state takes.
 */
import type { Cluster } from '../../src/cluster/mod.ts';
import { type AnyService, type Context, defineService } from '../../src/kit/definition/mod.ts';
import { run } from '../../src/kit/host/mod.ts';
import { sampledLength } from '../../src/kit/host/machine/sampled-length.ts';
import { Statistics } from '../../src/kit/host/statistics/statistics.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';

const RUNS = Number(process.argv[2] ?? 20_000_000);

const plain = defineService({
  name: 'counter',
  state: () => ({ count: 0 }),
  commands: { up: (state) => ++state.count, down: (state) => --state.count },
}) as unknown as AnyService;
const statistics = new Statistics(plain, () => 1);
statistics.start({ aeron: { context: { platform: nativePlatform() } }, clientSessions: [] } as unknown as Cluster);

function nsPerRun({ commands, state }: AnyService): string {
  const handlers = Object.values(commands);
  const data = state();
  const startMs = performance.now();
  for (let i = 0; i < RUNS; i++) {
    run(handlers[i & 1]!, data, undefined, {} as Context);
  }
  return (((performance.now() - startMs) * 1e6) / RUNS).toFixed(1);
}

for (let round = 0; round < 3; round++) {
  console.log(`a run takes ${nsPerRun(plain)} ns, and ${nsPerRun(statistics.service)} ns when it is counted`);
}

const rows = new Map(Array.from({ length: RUNS / 20 }, (_, id) => [`key ${id}`, { id, tags: ['a', 'b'] }]));
for (let round = 0; round < 3; round++) {
  const startMs = performance.now();
  const length = sampledLength({ rows });
  console.log(`${rows.size} rows are estimated at ${length} bytes in ${(performance.now() - startMs).toFixed(2)} ms`);
}
