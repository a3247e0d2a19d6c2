import { dirname } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Watcher } from '../../src/console/mod.ts';
import { type ClusterEvent, type ClusterState, clustersOf, eventsOf, headlineOf } from '../../src/console/view/mod.ts';
import { Observer } from '../../src/observe/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { startSteadyLoad } from '../cluster/steady-load.ts';
import { JavaCluster } from './java-cluster.ts';
import { type Language, Stage } from './stage.ts';

const PATIENCE_MS = 120_000;
const INTERVAL_MS = 500;

/** What the page of the console shows first, and the newest election. */
interface Said {
  readonly headline: string;
  readonly alarms: readonly string[];
  readonly members: ClusterState['members'];
  readonly election: ClusterEvent | undefined;
}

describe('the console', () => {
  let stage = new Stage();
  let endLoad: (() => Promise<void>) | undefined;
  afterEach(async () => {
    await endLoad?.();
    await stage.clear();
    stage = new Stage();
  });

  const clusters: ReadonlyArray<readonly [name: string, consensusModules: readonly Language[]]> = [
    ['a Java cluster', ['java', 'java', 'java']],
    ['a cluster of both languages', ['typescript', 'java', 'typescript']],
  ];
  for (const [name, consensusModules] of clusters) {
    it(`shows the leader of ${name} under load, who was killed, and the reason of the election`, async () => {
      const cluster = new JavaCluster(stage, {
        members: 3,
        consensusModules,
        hasWholeNodes: true,
        properties: { 'aeron.cluster.leader.heartbeat.timeout': '5s', 'aeron.cluster.startup.canvass.timeout': '12s' },
      });
      cluster.start();
      const services = cluster.members.map((member) => member.service('text'));
      const directories = cluster.members.map(({ aeronDirectory }) => dirname(aeronDirectory));
      const observer = new Observer(nativePlatform(), { directories });
      const watcher = new Watcher(() => observer.observe());

      const first = await untilSaid(
        watcher,
        'that one of three members leads, and no alarm',
        ({ headline, alarms, members }) =>
          leaderIn(headline) !== undefined && alarms.length === 0 && members.length === 3,
      );
      endLoad = await startSteadyLoad(cluster.ingressEndpoints);
      const { headline } = await untilSaid(
        watcher,
        'a leader, and that all members record more',
        ({ headline, members }) =>
          leaderIn(headline) !== undefined &&
          members.every(({ view }, i) => view.appendPosition! > (first.members[i]!.view.appendPosition ?? 0) + 100_000),
      );
      const old = leaderIn(headline)!;
      await Promise.all([cluster.members[old]!.kill(), services[old]!.kill()]);
      await untilSaid(
        watcher,
        `that member ${old} is down, and another one leads because the leader was silent or gone`,
        ({ headline, alarms, election }) =>
          ![undefined, old].includes(leaderIn(headline)) &&
          alarms.length > 0 &&
          alarms.every((text) => text.toLowerCase().includes(`member ${old} `)) &&
          alarms[0]!.startsWith(`Member ${old} is not running: `) &&
          election?.leaderMemberId === leaderIn(headline) &&
          /^leader (?:heartbeat timeout|has ended)/.test(election?.reason ?? ''),
      );
    });
  }
});

function leaderIn(headline: string): number | undefined {
  const found = /^Member (\d) leads$/.exec(headline);
  return found === null ? undefined : Number(found[1]);
}

/** Looks as often as needed. @throws Error with what the console says instead */
async function untilSaid(watcher: Watcher, what: string, isSaid: (said: Said) => boolean): Promise<Said> {
  const deadline = Date.now() + PATIENCE_MS;
  for (;;) {
    const view = watcher.look();
    const findings = view.findings!;
    const [cluster] = clustersOf(view);
    const said: Said = {
      headline: headlineOf(view),
      alarms: findings.filter(({ severity }) => severity === 'alarm').map(({ text }) => text),
      members: cluster?.members ?? [],
      election: cluster && eventsOf(cluster, watcher.history).find(({ type }) => type === 'term'),
    };
    if (isSaid(said)) {
      return said;
    }
    if (Date.now() > deadline) {
      const { headline, members, election } = said;
      const texts = findings.map(({ text }) => text);
      const views = members.map(({ view: { errors, log, ...view } }) => view);
      throw new Error(
        `waited ${PATIENCE_MS} ms for the console to say ${what}. It says: ${JSON.stringify({ headline, texts, election, views }, undefined, 2)}`,
      );
    }
    await sleep(INTERVAL_MS);
  }
}
