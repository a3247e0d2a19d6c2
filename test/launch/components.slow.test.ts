import assert from 'node:assert/strict';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import {
  Archive,
  ArchivingMediaDriver,
  ClusteredServiceContainer,
  ClusterNode,
  type LaunchSettings,
  MediaDriver,
} from '../../src/launch/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { Child } from '../interop/child.ts';
import { until } from '../robustness/place.ts';
import { MemberPlace } from './place.ts';

describe('A launched component', () => {
  let place: MemberPlace;
  beforeEach(() => {
    place = new MemberPlace();
  });
  afterEach(() => place.remove());

  it('ends when it is closed, in a thread of its own or with an invoker', async () => {
    const { driver, archive } = place.components;
    for (const threadingMode of ['SHARED', 'INVOKER'] as const) {
      await using alone = await MediaDriver.launch({ ...driver, threadingMode });
      assert.equal(alone.aeronDirectoryName, place.aeronDirectoryName);
      await alone.close();
      await alone.ended;
      await using both = await ArchivingMediaDriver.launch({ ...driver, threadingMode }, archive);
      assert.equal(both.archiveDir, archive.archiveDir);
      await both.close();
      await both.close();
      await both.ended;
    }
  });

  it('calls the functions in its options in the thread that launched it', async () => {
    const lines: string[] = [];
    const logger = (text: string) => lines.push(text);
    mkdirSync(place.aeronDirectoryName, { recursive: true });
    await using _ = await MediaDriver.launch({ ...place.components.driver, warnIfDirectoryExists: true, logger });
    assert.match(lines.join('\n'), /^WARNING: .* exists$/m);
  });

  it('reports a failed start only by the rejection of `launch`', async () => {
    await using _ = await MediaDriver.launch(place.components.driver);
    await assert.rejects(MediaDriver.launch(place.components.driver), { code: 'ACTIVE_DRIVER' });
    const errorHandler = () => assert.fail('the launch reports it');
    const archive = { ...place.components.archive, segmentFileLength: 1000, errorHandler };
    await assert.rejects(Archive.launch(archive), { code: 'CONFIGURATION', message: /segmentFileLength/ });
  });

  it('reports why it could not continue by `ended` and to the error handler', async () => {
    await using driver = await MediaDriver.launch(place.components.driver);
    const errors: unknown[] = [];
    const { aeronDirectoryName } = place;
    const errorHandler = (error: unknown) => errors.push(error);
    await using archive = await Archive.launch({ ...place.components.archive, aeronDirectoryName, errorHandler });
    await driver.close();
    await assert.rejects(archive.ended, {
      code: 'COMPONENT_FAILED',
      message: /^archive has ended: unexpected Aeron close: .* restart this process$/,
    });
    await archive.close();
    assert.equal(errors.at(-1), await archive.ended.catch((error) => error));
  });

  it('ends the process when it cannot continue and nobody handles the error', async () => {
    const { driver, archive } = place.components;
    const { aeronDirectoryName } = place;
    const path = join(place.home, 'program.mjs');
    const program = `
      import { Archive, MediaDriver } from '${new URL('../../src/mod.js', import.meta.url)}';
      const driver = await MediaDriver.launch(${JSON.stringify(driver)});
      await Archive.launch(${JSON.stringify({ ...archive, aeronDirectoryName })});
      await driver.close();
      setInterval(() => {}, 1000);`;
    writeFileSync(path, program);
    const child = new Child('program', process.execPath, [path]);
    assert.equal(await child.exit(), 1);
    assert.match(child.output, /archive has ended: unexpected Aeron close/);
  });

  it('can be closed although a service has left a timer', async () => {
    const path = join(place.home, 'ticker.mjs');
    writeFileSync(path, 'setInterval(() => {}, 1000); export default { onSessionMessage() {} };');
    await using _ = await MediaDriver.launch(place.components.driver);
    const { aeronDirectoryName, clusterDir } = place;
    const serviceModule = pathToFileURL(path);
    const container = await ClusteredServiceContainer.launch({ serviceModule, aeronDirectoryName, clusterDir });
    await container.close();
  });

  it('can be cancelled while it waits for a driver, or for the module of a service', async (t) => {
    const path = join(place.home, 'sleeper.mjs');
    writeFileSync(path, 'await new Promise((resolve) => setTimeout(resolve, 1e6));');
    const { aeronDirectoryName, clusterDir } = place;
    // Nothing but the signal ends this waiting before the test does.
    process.env['AERON_DRIVER_TIMEOUT'] = '600000';
    t.after(() => delete process.env['AERON_DRIVER_TIMEOUT']);
    const launches = [
      (settings: LaunchSettings) => Archive.launch({ ...place.components.archive, aeronDirectoryName }, settings),
      (settings: LaunchSettings) =>
        ClusteredServiceContainer.launch({ serviceModule: path, aeronDirectoryName, clusterDir }, settings),
    ];
    for (const launch of launches) {
      const controller = new AbortController();
      const launching = assert.rejects(launch({ signal: controller.signal }), { code: 'NODE_ENDED' });
      await sleep(2000);
      controller.abort();
      await launching;
    }
  });

  it('rejects `ended` when its thread exits', async () => {
    const path = join(place.home, 'leaver.mjs');
    writeFileSync(path, 'export default { onSessionMessage() {}, onRoleChange: () => process.exit() };');
    const node = await ClusterNode.launch(
      { ...place.components, services: [{ serviceModule: path }] },
      { errorHandler: () => {} },
    );
    await assert.rejects(node.ended, { code: 'THREAD_ENDED' });
  });

  it('can be closed while a callback of its service never returns', async (t) => {
    const [path, mark] = [join(place.home, 'stuck.mjs'), join(place.home, 'stuck')];
    writeFileSync(
      path,
      `import { writeFileSync } from 'node:fs';
      export default { onSessionMessage() {}, onRoleChange() { writeFileSync(${JSON.stringify(mark)}, ''); for (;;); } };`,
    );
    const node = await ClusterNode.launch({ ...place.components, services: [{ serviceModule: path }] });
    while (!existsSync(mark)) {
      await sleep(10);
    }
    const timers = t.mock.method(nativePlatform().scheduler, 'after');
    const [closed, ended] = [
      node.close(),
      assert.rejects(node.ended, { code: 'THREAD_ENDED', message: /does not return$/ }),
    ];
    const patience = await until('the timer', () => timers.mock.calls.find((call) => call.arguments[0] === 25_000));
    patience.arguments[1]();
    await Promise.all([closed, ended]);
  });

  it('rejects `launch` when its thread exits', async () => {
    const path = join(place.home, 'leaver.mjs');
    writeFileSync(path, 'process.exit();');
    const { aeronDirectoryName, clusterDir } = place;
    await assert.rejects(
      ClusteredServiceContainer.launch({ serviceModule: pathToFileURL(path), aeronDirectoryName, clusterDir }),
      { code: 'THREAD_ENDED', message: /^the thread of clustered-service-container has exited/ },
    );
  });
});
