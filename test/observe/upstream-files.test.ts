import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { Observer } from '../../src/observe/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import { FIXTURE_VERSIONS, fixtureFiles } from '../archive/fixtures.ts';

const SEGMENT = 64 * 1024;
const CLUSTER = new URL('../../../test/fixtures/cluster/', import.meta.url);

for (const version of FIXTURE_VERSIONS) {
  describe(`an observer of files that Aeron ${version} has written`, () => {
    it('reads an archive and its recordings', () => {
      const { platform } = new SimulatedWorld({ seed: 1 }).host('a').process('observer');
      platform.files.makeDirectories('/archive');
      for (const [name, content] of fixtureFiles(version, 'plain')) {
        platform.files.writeWhole(`/archive/${name}`, content);
      }
      const { archives, problems } = new Observer(platform, { directories: ['/archive'] }).observe();
      assert.deepEqual(problems, []);
      const [archive] = archives;
      assert.ok(archive !== undefined && !archive.isAlive);
      assert.deepEqual([archive.recordingCount, archive.bytes], [6, 16 * SEGMENT]);
      assert.deepEqual(
        archive.recordings.map((each) => [
          `${each.recordingId} ${/alias=([a-z]+)/.exec(each.channel)![1]} ${each.state}`,
          ...[each.startPosition, each.stopPosition, each.position, each.segments, each.bytes / SEGMENT],
        ]),
        [
          ['0 short stopped', 0, 3776, 3776, 1, 1],
          ['1 long stopped', 4096, 320640, 320640, 5, 5],
          ['2 purged invalid', 0, 288, 288, 0, 0],
          ['3 truncated stopped', 0, 71744, 71744, 2, 2],
          ['4 detached stopped', 131072, 275744, 275744, 5, 5],
          ['5 long stopped', 0, 320, 320, 1, 1],
          ['6 active interrupted', 0, undefined, undefined, 2, 2],
        ],
      );
      for (const { recordingId, sessionId, streamId, startMs, stopMs, source } of archive.recordings) {
        assert.deepEqual([sessionId, streamId, source], [4711 + recordingId, 1001, 'aeron:ipc']);
        assert.ok(startMs > archive.startMs && (recordingId === 6 ? stopMs === undefined : stopMs! > startMs));
      }
    });

    it('reads the consensus module and its recording log', () => {
      const { platform } = new SimulatedWorld({ seed: 1 }).host('a').process('observer');
      platform.files.makeDirectories('/cluster');
      for (const name of ['cluster-mark.dat', 'recording.log']) {
        platform.files.writeWhole(`/cluster/${name}`, readFileSync(new URL(`${version}/${name}`, CLUSTER)));
      }
      const { members, problems } = new Observer(platform, { directories: ['/cluster'] }).observe();
      assert.deepEqual(problems, []);
      const { log, ...member } = members[0]!;
      const known = Object.entries(member).filter(([, value]) => value !== undefined);
      assert.deepEqual(Object.fromEntries(known), {
        ...{ directory: '/cluster', driverDirectory: '/dev/shm/aeron', pid: 4711, clusterId: 3, memberId: 2 },
        ...{ startMs: 1_700_000_000_000, heartbeatMs: 1_700_000_000_123, isAlive: false, standsStill: false },
        ...{ logRecordingId: 7, services: [], sessions: [], errors: [] },
      });
      assert.deepEqual(
        log.map((entry) => [
          `${entry.type} of term ${entry.leadershipTermId}${entry.isValid ? '' : ', invalid'}`,
          ...[entry.termBaseLogPosition, entry.logPosition, entry.serviceId, entry.recordingId],
        ]),
        [
          ['term of term 0', 0, 960, -1, 7],
          ['snapshot of term 0', 0, 640, 1, 8],
          ['snapshot of term 0', 0, 640, 0, 9],
          ['snapshot of term 0', 0, 640, -1, 10],
          ['term of term 1', 960, 1280, -1, 7],
          ['term of term 2', 1280, 2560, -1, 7],
          ['snapshot of term 2, invalid', 1280, 1920, 0, 11],
          ['snapshot of term 2, invalid', 1280, 1920, -1, 12],
          ['term of term 3', 2560, 2 ** 40, -1, 7],
          ['standby snapshot of term 3', 2560, 2880, 0, 13],
          ['standby snapshot of term 3', 2560, 2880, -1, 14],
        ],
      );
    });

    it('reports files that are damaged, whatever is in them', async () => {
      const { platform } = new SimulatedWorld({ seed: 1 }).host('a').process('observer');
      platform.files.makeDirectories('/member');
      const files = new Map(fixtureFiles(version, 'plain'));
      for (const name of ['cluster-mark.dat', 'recording.log']) {
        files.set(name, readFileSync(new URL(`${version}/${name}`, CLUSTER)));
      }
      for (const [name, content] of files) {
        platform.files.writeWhole(`/member/${name}`, content);
      }
      const observer = new Observer(platform, { directories: ['/member'] });
      const damaged = ['archive-mark.dat', 'archive.catalog', 'cluster-mark.dat', 'recording.log'] as const;
      const damage = fc.tuple(
        fc.constantFrom(...damaged),
        fc.array(fc.tuple(fc.nat(2_000), fc.nat(255)), { maxLength: 50 }),
        fc.nat(10_000),
      );
      await fc.assert(
        fc.property(damage, ([name, changes, length]) => {
          const bytes = Uint8Array.from(files.get(name)!.subarray(0, length));
          for (const [at, byte] of changes) {
            bytes[at % Math.max(1, length)] = byte;
          }
          platform.files.writeWhole(`/member/${name}`, bytes);
          JSON.stringify(observer.observe());
          platform.files.writeWhole(`/member/${name}`, files.get(name)!);
        }),
        { numRuns: 200 },
      );
      assert.deepEqual(observer.observe().problems, []);
    });
  });
}
