import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, describe, it } from 'node:test';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';
import { Aeron, type AeronOptions } from '../../src/client/mod.ts';
import { DriverEngine, type GivenDriverOptions } from '../../src/driver/mod.ts';
import { MediaDriver } from '../../src/launch/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { Place, rejection } from './place.ts';

describe('A driver does not start, and reports the reason in one line,', { concurrency: true }, () => {
  const place = new Place();
  after(() => place.clear());

  /** Checks that the command line tool refuses in one line that matches, and leaves no files. */
  async function refuses(message: RegExp, args: readonly string[], environment: NodeJS.ProcessEnv = {}): Promise<void> {
    const directory = environment['AERON_DIR'] ?? place.directory();
    const before = existsSync(directory);
    const child = place.aeron(['media-driver', ...args], { AERON_DIR: directory, ...environment });
    assert.equal(await child.exit(), 1, child.output);
    const lines = child.output.trim().split('\n');
    assert.equal(lines.length, 1, child.output);
    assert.match(lines[0]!, /^aeron media-driver: /);
    assert.match(lines[0]!, message);
    assert.equal(existsSync(directory), before);
  }

  it('when another driver uses its directory', async () => {
    const driver = await place.driver();
    const { aeronDirectoryName } = driver;
    await refuses(/: Active media driver detected: .*cnc\.dat/, [], { AERON_DIR: aeronDirectoryName });
    const { aeron } = await place.client(aeronDirectoryName);
    await aeron.addPublication('aeron:ipc', 1);
  });

  it('when its directory cannot be created', async () => {
    const file = join(place.makeDirectory(place.directory()), 'a-file');
    writeFileSync(file, '');
    const below = join(file, 'aeron');
    // Newer versions of Node have another name for it.
    await refuses(/cannot make the directory .*a-file\/aeron.*(ENOTDIR|EEXIST)/, [], { AERON_DIR: below });
    const error = await rejection(MediaDriver.launch({ aeronDirectoryName: below }));
    assert.match(error.code, /^(ENOTDIR|EEXIST)$/);
    assert.deepEqual(readdirSync(dirname(file)), ['a-file']);
  });

  it('when its directory is on a read-only file system', async (t) => {
    const mountPoint = place.mountTmpfs(1024 * 1024, 'ro');
    if (mountPoint === undefined) {
      t.skip('only root can mount a read-only file system');
      return;
    }
    for (const directory of [join(mountPoint, 'aeron'), join(mountPoint, 'several', 'directories', 'down')]) {
      const message = /cannot make the directory .*EROFS.*option aeronDirectoryName \(aeron.dir, AERON_DIR\)/;
      await refuses(message, [], { AERON_DIR: directory });
    }
  });

  it('when its file system has no space for directories', async () => {
    // Node's own function to create several of them never returns then.
    await refuses(/cannot make the directory \/proc\/nowhere\/aeron/, [], { AERON_DIR: '/proc/nowhere/aeron' });
  });

  it('when it may not open enough files', async () => {
    const main = join(ROOT, 'build', AERON_MAIN);
    const line = `ulimit -n 22; exec ${process.execPath} ${main} media-driver`;
    const { status, stderr } = spawnSync('sh', ['-c', line], { encoding: 'utf8', timeout: 240_000 });
    assert.equal(status, 1);
    assert.match(stderr, /^aeron: .*EMFILE.*; raise `ulimit -n`\n$/);
  });

  it('when its threading mode is INVOKER, as the command line tool has no invoker', async () => {
    await refuses(/threadingMode = 'INVOKER' \(from AERON_THREADING_MODE\): in a thread/, [], {
      AERON_THREADING_MODE: 'INVOKER',
    });
  });

  for (const [variable, value, message] of [
    ['AERON_THREADING_MODE', 'SHARD', /threadingMode = 'SHARD' \(from AERON_THREADING_MODE\).*SHARED/],
    ['AERON_TERM_BUFFER_LENGTH', '64q', /'64q' \(from AERON_TERM_BUFFER_LENGTH\)/],
    ['AERON_TERM_BUFFER_LENGTH', '100000', /'100000'.*power of two/],
    ['AERON_TERM_BUFFER_LENGTH', '4g', /'4g'.*at most/],
    ['AERON_MTU_LENGTH', '1409', /1409/],
    ['AERON_TIMER_INTERVAL', 'often', /'often' \(from AERON_TIMER_INTERVAL\)/],
    ['AERON_TERM_BUFFER_SPARSE_FILE', 'perhaps', /'perhaps' \(from AERON_TERM_BUFFER_SPARSE_FILE\)/],
    [
      'AERON_SHARED_IDLE_STRATEGY',
      'lazy',
      /option sharedIdleStrategy: 'lazy' is not an idle strategy; use one of .*backoff/,
    ],
    ['AERON_SHARED_IDLE_STRATEGY_INIT_ARGS', '1-2', /sharedIdleStrategy.*10-20-1us-1ms, not '1-2'/],
    ['AERON_CLIENT_LIVENESS_TIMEOUT', '1ms', /publicationUnblockTimeoutNs|clientLivenessTimeoutNs/],
    ['AERON_SOCKET_SO_SNDBUF', '1k', /mtuLength=1408 > SO_SNDBUF=1024.*aeron\.socket\.so_sndbuf/],
    ['AERON_RECEIVER_WILDCARD_PORT_RANGE', '5', /5/],
    ['AERON_MULTICAST_FLOWCONTROL_SUPPLIER', 'fastest', /'fastest'/],
  ] as const) {
    it(`when ${variable} is '${value}'`, () => {
      const aeronDirectoryName = place.directory();
      const environment = { get: (name: string) => (name === variable ? value : undefined) };
      const options = { platform: nativePlatform(), aeronDirectoryName };
      assert.throws(() => DriverEngine.launch(options, { environment }), { code: 'CONFIGURATION', message });
      assert.ok(!existsSync(aeronDirectoryName));
    });
  }

  it('when its environment variables are wrong', async () => {
    await refuses(/threadingMode = 'SHARD' \(from AERON_THREADING_MODE\)/, [], { AERON_THREADING_MODE: 'SHARD' });
    await refuses(/sharedIdleStrategy: 'lazy'/, ['-Daeron.shared.idle.strategy=lazy']);
  });

  it('when its command line is wrong', async () => {
    await refuses(/-D needs name=value, not 'aeron.dir'/, ['-Daeron.dir']);
    await refuses(/cannot read properties file .*nowhere\.properties.*ENOENT/, ['/nowhere.properties']);
    const child = place.aeron(['media-drive']);
    assert.equal(await child.exit(), 1);
    assert.match(child.output, /^there is no command 'media-drive'; did you mean 'media-driver'\?\n/);
  });

  it('but starts with a warning when a property is misspelt on the command line', async () => {
    const directory = place.directory();
    const child = place.aeron(['media-driver', '-Daeron.mtu.lenght=1408', `-Daeron.dir=${directory}`]);
    // On another pipe than the warning.
    await child.line(/^Started media driver/);
    await child.line(/WARNING: .*no property aeron\.mtu\.lenght; is it aeron\.mtu\.length\?/);
    assert.equal(await child.kill('SIGTERM'), 0);
  });

  it('when an option is misspelt, as a client does', async () => {
    const directory = place.directory();
    const misspelt = { aeronDirectoryName: directory, mtuLenght: 1408 } as GivenDriverOptions;
    for (const threadingMode of ['INVOKER', 'SHARED'] as const) {
      const error = await rejection(MediaDriver.launch({ ...misspelt, threadingMode }));
      assert.equal(error.code, 'CONFIGURATION');
      assert.match(error.message, /there is no option 'mtuLenght'; did you mean 'mtuLength'\?/);
    }
    assert.ok(!existsSync(directory));
    const error = await rejection(Aeron.connect({ aeronDirectoryNames: directory } as AeronOptions));
    assert.equal(error.code, 'CONFIGURATION');
    assert.match(error.message, /did you mean 'aeronDirectoryName'\?/);
  });

  it('with the same error code in a worker thread as without one', async () => {
    for (const threadingMode of ['INVOKER', 'SHARED'] as const) {
      const aeronDirectoryName = place.directory();
      const error = await rejection(MediaDriver.launch({ aeronDirectoryName, threadingMode, mtuLength: 1409 }));
      assert.equal(error.code, 'CONFIGURATION');
      assert.match(error.message, /1409/);
      assert.ok(!existsSync(aeronDirectoryName));
    }
  });
});
