import assert from 'node:assert/strict';
import { it } from 'node:test';
import { NodeStateFile, RecordingLog } from '../../src/cluster/files/mod.ts';
import { amongThreads, BACKOFF_AMONG_THREADS, connected, type NodeParts } from '../../src/launch/node-parts.ts';
import type { Platform } from '../../src/platform/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';

const platformWith = (variables: Record<string, string>) =>
  new SimulatedWorld({ seed: 1 }).host('member', { variables }).process('node').platform;

it('The archive of a cluster member stores hashes, unless an option or a variable says otherwise', () => {
  const recordHashes = (parts: NodeParts, variable?: string) => {
    return connected(parts, platformWith(variable ? { AERON_ARCHIVE_RECORD_HASHES: variable } : {})).archive!
      .recordHashes;
  };
  const member = { archive: {}, consensusModule: {} };
  assert.equal(recordHashes(member), true);
  assert.equal(recordHashes({ ...member, archive: { recordHashes: false } }), false);
  assert.equal(recordHashes(member, 'false'), undefined);
  assert.equal(recordHashes({ archive: {} }), undefined);
});

it('The archive of a cluster member learns the commit position that the member has stored', () => {
  const platform = platformWith({ AERON_CLUSTER_DIR: '/cluster' });
  const syncedPosition = (consensusModule = {}) =>
    connected({ archive: {}, consensusModule }, platform).archive!.syncedPosition;
  assert.equal(syncedPosition(), undefined);
  platform.files.makeDirectories('/cluster');
  new RecordingLog(platform, '/cluster', true).appendTerm(7, 0, 0, 0n);
  new NodeStateFile(platform, '/cluster', true, 0).setCommitPosition(4096);
  assert.deepEqual(syncedPosition(), { recordingId: 7, position: 4096 });
  assert.equal(syncedPosition({ clusterDir: '/other' }), undefined);
});

it('The driver of a node with several threads backs off like the others, unless an option or a variable says how it idles', () => {
  const driverOf = (parts: NodeParts, variables: Record<string, string> = {}) =>
    amongThreads(parts, { environment: { get: (name: string) => variables[name] } } as Platform).driver;
  assert.deepEqual(driverOf({ driver: { mtuLength: 8192 } }), {
    mtuLength: 8192,
    sharedIdleStrategyInitArgs: BACKOFF_AMONG_THREADS,
  });
  for (const driver of [{ sharedIdleStrategy: 'sleep-ns' }, { sharedIdleStrategyInitArgs: '1-1-1us-1ms' }]) {
    assert.deepEqual(driverOf({ driver }), driver);
  }
  assert.deepEqual(driverOf({ driver: {} }, { AERON_SHARED_IDLE_STRATEGY: 'sleep-ns' }), {});
  assert.deepEqual(driverOf({ driver: {} }, { AERON_SHARED_IDLE_STRATEGY_INIT_ARGS: '1-1-1us-1ms' }), {});
  assert.equal(driverOf({ archive: {} }), undefined);
});
