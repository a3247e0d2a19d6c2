import assert from 'node:assert/strict';
import { it } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { AeronCounters } from '../../src/protocol/mod.ts';
import { freePort } from '../ports.ts';
import { describeOnDrivers } from './on-driver.ts';
import { counterOf } from './stage.ts';
import { crowd } from './streams.ts';

// Each driver knows only the one before it, so each language bootstraps from the other, and passes on names to it.
const LANGUAGES = ['java', 'typescript', 'java', 'typescript'] as const;
const ports = LANGUAGES.map(() => freePort());
const drivers = LANGUAGES.map((language, i) => ({
  language,
  properties: {
    'aeron.driver.resolver.name': `driver-${i}`,
    'aeron.driver.resolver.interface': `${i < 2 ? '0.0.0.0' : 'localhost'}:${ports[i]}`,
    'aeron.driver.resolver.neighbor.timeout': '120s',
    'aeron.driver.resolver.self.resolution.interval': '250ms',
    'aeron.driver.resolver.neighbor.resolution.interval': '500ms',
    ...(i > 0 && { 'aeron.driver.resolver.bootstrap.neighbor': `localhost:${ports[i - 1]}` }),
  },
}));

describeOnDrivers('name resolution between Java drivers and ours', drivers, (place, directories) => {
  const counts = () =>
    directories.flatMap((directory) => [
      counterOf(directory, AeronCounters.NAME_RESOLVER_CACHE_ENTRIES_COUNTER_TYPE_ID),
      counterOf(directory, AeronCounters.NAME_RESOLVER_NEIGHBORS_COUNTER_TYPE_ID),
    ]);

  for (const [from, to] of [
    [0, 3],
    [3, 0],
  ] as const) {
    it(`a ${LANGUAGES[from]} driver sends to a ${LANGUAGES[to]} driver that it knows by gossip, with so-tos`, async () => {
      const deadlineMs = Date.now() + 120_000;
      while (counts().some((count) => count !== drivers.length - 1)) {
        assert(Date.now() < deadlineMs, `names and neighbors of each driver: ${counts()}`);
        await setTimeout(100);
      }
      const channel = `aeron:udp?endpoint=driver-${to}:${freePort()}|so-tos=184`;
      await crowd(place, {
        publishers: [{ language: 'typescript', directory: directories[from]! }],
        subscribers: [{ language: 'typescript', directory: directories[to]! }],
        channels: { publish: `${channel}|term-length=64k`, subscribe: channel },
        count: 100,
        length: 'mixed',
      });
    });
  }
});
