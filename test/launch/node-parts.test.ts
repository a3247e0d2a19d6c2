import assert from 'node:assert/strict';
import { it } from 'node:test';
import { amongThreads, BACKOFF_AMONG_THREADS, connected, type NodeParts } from '../../src/launch/node-parts.ts';
import type { Platform } from '../../src/platform/mod.ts';

it('The archive of a cluster member stores hashes, unless an option or a variable says otherwise', () => {
  const recordHashes = (parts: NodeParts, variable?: string) => {
    const environment = { get: (name: string) => (name === 'AERON_ARCHIVE_RECORD_HASHES' ? variable : undefined) };
    return connected(parts, { environment } as Platform).archive!.recordHashes;
  };
  const member = { archive: {}, consensusModule: {} };
  assert.equal(recordHashes(member), true);
  assert.equal(recordHashes({ ...member, archive: { recordHashes: false } }), false);
  assert.equal(recordHashes(member, 'false'), undefined);
  assert.equal(recordHashes({ archive: {} }), undefined);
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
