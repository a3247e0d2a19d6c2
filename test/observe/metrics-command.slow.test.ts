import assert from 'node:assert/strict';
import { after, describe, it } from 'node:test';
import { MediaDriver } from '../../src/launch/mod.ts';
import { Stage } from '../interop/stage.ts';
import { parseExposition } from './exposition.ts';

describe('aeron metrics', () => {
  const stage = new Stage();
  after(() => stage.clear());

  it('serves the metrics of a running driver over HTTP', async () => {
    const aeronDirectoryName = stage.directory();
    await using _driver = await MediaDriver.launch({ aeronDirectoryName, termBufferSparseFile: true });
    const command = stage.aeron(['metrics', '--listen', 'localhost:0', aeronDirectoryName, '/nowhere']);
    const url = (await command.line(/^Metrics are at /)).slice('Metrics are at '.length);

    const response = await fetch(url, { headers: { accept: 'application/openmetrics-text; version=1.0.0' } });
    assert.match(response.headers.get('content-type')!, /^application\/openmetrics-text; version=1\.0\.0;/);
    assert.equal((await fetch(url, { method: 'HEAD' })).status, 200);
    const metrics = parseExposition(await response.text(), true);
    assert.deepEqual(metrics.get('aeron_driver_up')?.samples, [
      { name: 'aeron_driver_up', labels: { driver: aeronDirectoryName }, value: 1 },
    ]);
    assert.equal(metrics.get('aeron_observer_problems')?.samples[0]?.value, 1);
    await command.line(/^\/nowhere: .*\(ENOENT\); name the directory/);

    assert.equal((await fetch(new URL('/', url))).status, 404);
    const second = stage.aeron(['metrics', '--listen', new URL(url).host]);
    assert.equal(await second.exit(), 1);
    assert.match(second.output, /EADDRINUSE.*; choose another address and port with --listen address:port/);
    assert.equal(await command.kill('SIGTERM'), 0);
  });

  it('refuses unknown arguments', async () => {
    for (const [words, complaint] of [
      [['--lisen', '1'], "there is no flag '--lisen'; did you mean '--listen'?"],
      [['--listen'], 'needs --listen <address:port>'],
      [
        ['--listen', 'localhost:99999'],
        "--listen needs a port, or address:port, such as 0.0.0.0:7420, not 'localhost:99999'",
      ],
    ] as const) {
      const command = stage.aeron(['metrics', ...words]);
      assert.equal(await command.exit(), 1);
      assert.equal(command.output.trim(), `aeron metrics: ${complaint}`);
    }
  });
});
