/** The processor time, of all threads, that a time limit adds to a query: `node build/test/bench/watchdog-main.js`. */
import { runWithin, watchdog } from '../../src/threads/mod.ts';

for (const [name, run, count] of [
  ['watchdog', watchdog(), 200_000],
  ['timeout of node:vm', runWithin, 2000],
] as const) {
  const measure = (): number => {
    const start = process.cpuUsage();
    for (let i = 0; i < count; i++) {
      run(1000, () => {});
    }
    const { user, system } = process.cpuUsage(start);
    return (user + system) / count;
  };
  console.log(`${name}: ${Math.min(measure(), measure()).toFixed(1)} µs`);
}
