import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { before, describe, it } from 'node:test';
import { Worker } from 'node:worker_threads';
import { brotliDecompressSync } from 'node:zlib';
import { play } from '../../playground/simulation/play.ts';
import { parseAddress, TICK_MS } from '../../playground/story.ts';
import { ROOT } from '../../scripts/run.ts';
import { exampleSource, type Files, playgroundFiles, withBrotli } from '../../scripts/site/playground-files.ts';
import { servePlayground } from '../../scripts/site/playground-server.ts';

describe('The files of the playground', () => {
  let files: Files;
  before(async () => {
    files = await playgroundFiles();
  });

  it('take less than 390 kB over the wire until the code is edited', async (test) => {
    const visited = new Map([...files].filter(([name]) => name !== 'strip-types.js'));
    const server = await servePlayground(withBrotli(visited), 0);
    test.after(() => server.close());
    let total = 0;
    for (const name of visited.keys()) {
      const [response] = await once(get(server.url + name, { headers: { 'accept-encoding': 'gzip, br' } }), 'response');
      const bytes = await buffer(response);
      assert.ok(brotliDecompressSync(bytes).equals(files.get(name)!), name);
      total += bytes.length;
    }
    test.diagnostic(`${total} bytes`);
    assert.ok(total < 390_000, `${total} bytes`);
  });

  it('play a story exactly as the complete sources do', async (test) => {
    const untilMs = 800;
    const address = parseAddress(`at=${untilMs}`, exampleSource());
    const scope = `const { parentPort } = require('node:worker_threads');
      globalThis.postMessage = (reply) => parentPort.postMessage(reply);
      parentPort.on('message', (data) => onmessage({ data }));`;
    const worker = new Worker(scope + files.get('worker.js'), { eval: true });
    test.after(() => worker.terminate());
    const hashes: string[] = [];
    while (hashes.length <= untilMs / TICK_MS) {
      worker.postMessage({ kind: 'run', take: 1, story: address.story, untilMs });
      const [{ problem, report }] = await once(worker, 'message');
      assert.equal(problem, undefined);
      hashes.push(...report.hashes);
    }
    assert.equal(hashes.at(-1), (await play(address)).hashAt(untilMs));
  });

  it('have the licences of the packages in them', () => {
    assert.match(String(files.get('page.js')), /^preact .*MIT License/ms);
    assert.match(String(files.get('strip-types.js')), /^sucrase .*MIT License/ms);
  });

  it('refer to each other by relative names', () => {
    const names = [...String(files.get('index.html')).matchAll(/(?:src|href)="([^"]*)"/g)].map(([, name]) => name!);
    assert.ok(names.length > 0);
    assert.deepEqual(
      names.filter((name) => !files.has(name)),
      [],
    );
  });

  it('link to sources that exist', () => {
    const paths = String(files.get('page.js')).match(/\bsrc\/[\w/-]+\.ts\b/g)!;
    assert.deepEqual(
      paths.filter((path) => !existsSync(join(ROOT, path))),
      [],
    );
  });

  it("leave simulation and edited code to the worker, so that the page's thread only draws", () => {
    for (const sign of [/SIMULATION_STUCK/, /\beval\b/]) {
      assert.match(String(files.get('worker.js')), sign);
      assert.doesNotMatch(String(files.get('page.js')), sign);
    }
  });
});
