import assert from 'node:assert/strict';
import { dirname } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { AERON_VERSIONS, isAtLeast } from '../../scripts/java.ts';
import { Observer } from '../../src/observe/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { until } from '../robustness/place.ts';
import { JavaCluster, javaClusterClient } from './java-cluster.ts';
import { Stage } from './stage.ts';

const PATIENCE_MS = 120_000;

describe('an observer', () => {
  let stage = new Stage();
  afterEach(async () => {
    await stage.clear();
    stage = new Stage();
  });

  for (const version of Object.values(AERON_VERSIONS)) {
    it(`reports the state of a Java member ${version}`, async () => {
      const cluster = new JavaCluster(stage, { version });
      const member = cluster.members[0]!;
      member.start();
      await member.javaService('TextService').line(/^TERM /, PATIENCE_MS);
      const client = javaClusterClient(stage, cluster.ingressEndpoints, version);
      await client.line(/^CONNECTED/, PATIENCE_MS);
      client.type('add 1\n');
      await client.line(/^MESSAGE sum 1$/, PATIENCE_MS);

      const observer = new Observer(nativePlatform(), { directories: [dirname(member.aeronDirectory)] });
      const look = () => observer.observe();
      await until(
        'the service to have read everything',
        () => {
          const [seen] = look().members;
          return seen?.commitPosition !== undefined && seen.services[0]?.position === seen.commitPosition;
        },
        PATIENCE_MS,
      );
      const { drivers, archives, members, problems } = look();
      assert.deepEqual(problems, []);
      assert.deepEqual(
        [...drivers, ...archives, ...members, ...members[0]!.services].map((each) => [each.isAlive, each.version]),
        Array.from({ length: 4 }, () => [true, version]),
      );
      const [{ role, electionState, sessions, logRecordingId, appendPosition }] = members as [(typeof members)[0]];
      assert.deepEqual([role, electionState], ['LEADER', 'CLOSED']);
      // Older versions show no clients.
      assert.equal(sessions.length, isAtLeast('1.49', version) ? 1 : 0);
      const log = archives[0]?.recordings.find(({ recordingId }) => recordingId === logRecordingId);
      assert.deepEqual([log?.state, log?.position], ['active', appendPosition]);
      assert(drivers[0]?.publications.some(({ streamId, subscribers }) => streamId === 100 && subscribers.length > 1));
    });
  }
});
