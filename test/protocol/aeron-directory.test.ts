import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createContext } from '../../src/client/context.ts';
import { DriverEngine } from '../../src/driver/mod.ts';
import { derivedPlatform, type Platform } from '../../src/platform/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import { CommonContext } from '../../src/protocol/mod.ts';

const MIB = 1024 * 1024;

function machine(
  memoryMib: number,
  { diskMib = 4096, readOnly = '', hasMemory = true, name = 'linux-x64', TMPDIR = '/tmp' } = {},
) {
  const disks = { '/dev/shm': { capacityLength: memoryMib * MIB }, '/': { capacityLength: diskMib * MIB } };
  const host = new SimulatedWorld({ seed: 1 }).host('a', { disks });
  const warnings: string[] = [];
  const newProcess = () => {
    const { platform } = host.process('program');
    platform.files.isWritable = (path) => path !== readOnly && platform.files.exists(path);
    const environment = {
      ...platform.environment,
      temporaryDirectory: TMPDIR,
      userName: 'ada',
      sharedMemoryDirectory: hasMemory ? '/dev/shm' : undefined,
      warn: (text: string) => void warnings.push(text),
    };
    return derivedPlatform(platform, { environment, name });
  };
  const platform = newProcess();
  return {
    platform,
    warnings,
    newProcess,
    choose: (own?: string) => CommonContext.chooseAeronDirectory(platform, own),
  };
}

const launchEmbedded = (platform: Platform) =>
  DriverEngine.launch({ platform, aeronDirectoryName: CommonContext.chooseAeronDirectory(platform, 'own') });

describe('The directory of a new driver', () => {
  for (const [what, memoryMib, options, own, shared, reason] of [
    ['enough room', 128, {}, '/dev/shm', '/dev/shm'],
    ['too little room', 127, {}, '/tmp', '/dev/shm', '/dev/shm has 127 MiB free'],
    ['a read-only /dev/shm', 1024, { readOnly: '/dev/shm' }, '/tmp', '/tmp', '/dev/shm is read-only'],
    ['no /dev/shm on Linux', 1024, { hasMemory: false }, '/tmp', '/tmp', '/dev/shm is missing'],
    ['no /dev/shm on macOS', 1024, { hasMemory: false, name: 'darwin-arm64' }, '/tmp', '/tmp'],
    ['little room, and a read-only /tmp', 64, { readOnly: '/tmp' }, '/dev/shm', '/dev/shm', '/dev/shm has 64 MiB free'],
    ['little room, and less in /tmp', 64, { diskMib: 32 }, '/dev/shm', '/dev/shm', '/dev/shm has 64 MiB free'],
  ] as const) {
    it(`with ${what} is in ${own}, and the default one in ${shared}`, () => {
      const { choose, warnings } = machine(memoryMib, options);
      assert.deepEqual(
        [choose('a'), choose('b'), choose()],
        [`${own}/aeron-ada-a`, `${own}/aeron-ada-b`, `${shared}/aeron-ada`],
      );
      assert.deepEqual(
        warnings.map((text) => text.split(',')[0]),
        reason === undefined ? [] : [reason],
      );
    });
  }

  it('stays in memory after a crash, although its old files take the room', () => {
    const { platform, choose } = machine(256);
    platform.files.makeDirectories('/dev/shm/aeron-ada-a');
    platform.files.open('/dev/shm/aeron-ada-a/log', 'w+').allocate(0, 200 * MIB);
    assert.deepEqual([choose('a'), choose('b')], ['/dev/shm/aeron-ada-a', '/tmp/aeron-ada-b']);
  });

  it('follows TMPDIR as the warning advises, even if that does not exist yet', () => {
    const stuck = machine(64, { readOnly: '/tmp' });
    stuck.choose('a');
    assert.match(stuck.warnings[0]!, /\/tmp is read-only .* Set TMPDIR/);
    const { platform } = machine(64, { readOnly: '/tmp', TMPDIR: '/scratch/new' });
    assert.match(launchEmbedded(platform).aeronDirectoryName, /^\/scratch\/new\/aeron-ada-/);
  });

  it('is the one that the user has named', () => {
    const { platform, warnings } = machine(64);
    const driver = DriverEngine.launch({ platform, aeronDirectoryName: '/dev/shm/mine' });
    assert.deepEqual([driver.aeronDirectoryName, warnings], ['/dev/shm/mine', []]);
  });

  it('causes no second warning while the driver of the first one runs', () => {
    const { platform, warnings, newProcess } = machine(64);
    const driver = launchEmbedded(platform);
    CommonContext.chooseAeronDirectory(newProcess(), 'b');
    assert.equal(warnings.length, 1);
    driver.close();
    CommonContext.chooseAeronDirectory(newProcess(), 'b');
    assert.equal(warnings.length, 2);
  });
});

describe('A client without a directory', () => {
  it('takes the driver that runs, preferably in /dev/shm, and ignores the files of one that has ended', () => {
    const { platform, newProcess } = machine(1024);
    const launch = (place: string) =>
      DriverEngine.launch({ platform: newProcess(), aeronDirectoryName: `${place}/aeron-ada` });
    const found = () => createContext({ platform }).aeronDirectoryName;
    const onDisk = launch('/tmp');
    assert.equal(found(), '/tmp/aeron-ada');
    const inMemory = launch('/dev/shm');
    assert.equal(found(), '/dev/shm/aeron-ada');
    inMemory.close();
    assert.equal(found(), '/tmp/aeron-ada');
    onDisk.close();
    assert.equal(found(), '/dev/shm/aeron-ada');
  });

  it('waits where the driver will start', () => {
    const { platform, warnings } = machine(1024, { readOnly: '/dev/shm' });
    assert.deepEqual([createContext({ platform }).aeronDirectoryName, warnings], ['/tmp/aeron-ada', []]);
  });
});
