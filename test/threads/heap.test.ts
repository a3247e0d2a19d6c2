import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { describe, it } from 'node:test';

const HEAP = new URL('../../src/threads/heap.js', import.meta.url);
const PRINT = `import(${JSON.stringify(HEAP)}).then(({ heap }) => console.log(String(heap.limit / 2 ** 20)))`;
const inWorker = (options: object) =>
  `new worker_threads.Worker(${JSON.stringify(PRINT)}, ${JSON.stringify({ eval: true, ...options })})`;

describe('The limit of a heap excludes a young generation that has not grown yet', () => {
  const cases: Record<string, [flags: string[], variable: string, code: string]> = {
    'with NODE_OPTIONS': [[], '--max-old-space-size=96 --max-semi-space-size=64', PRINT],
    'with a flag that overrides NODE_OPTIONS': [['--max_old_space_size=96'], '--max-old-space-size=64', PRINT],
    'in a worker that does not see the flag': [['--max-old-space-size=96'], '', inWorker({ execArgv: [] })],
    'in a worker with its own limits': [
      [],
      '',
      inWorker({ resourceLimits: { maxOldGenerationSizeMb: 96, maxYoungGenerationSizeMb: 192 } }),
    ],
  };
  for (const [name, [flags, NODE_OPTIONS, code]] of Object.entries(cases)) {
    it(name, () => {
      const printed = execFileSync(process.execPath, [...flags, '-e', code], {
        env: { NODE_OPTIONS },
        encoding: 'utf8',
      });
      assert.equal(Number(printed), 96);
    });
  }
});
