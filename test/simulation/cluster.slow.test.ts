import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { itPassesSeeds, passes } from './suite-seeds.ts';
import { ClusterRun } from './suites/cluster/cluster-run.ts';
import { drawClusterScenario } from './suites/cluster/draw-cluster-scenario.ts';
import { type FeedScenario, REACTIONS } from './suites/cluster/scenario.ts';
import { findSuite } from './suites/suites.ts';

const clusterSuite = findSuite('cluster');

describe('simulated clusters', () => {
  const outcomeOf = itPassesSeeds(clusterSuite);

  it('lose no answered message, and behave identically in two runs with the same seed', async () => {
    const first = await outcomeOf(6);
    const second = await passes(clusterSuite, 6);
    assert.equal(second.traceHash, first.traceHash);
    assert.deepEqual(second.story, first.story);
    assert(first.deliveredMessages > 50, `${first.deliveredMessages} messages`);
    assert(first.story.some(({ text }) => /answers are linearizable/.test(text)));
  });

  it('lose none when disks are lost or foreign, and a member falls behind the purged log', async () => {
    const story = (await passes(clusterSuite, 39)).story.map(({ text }) => text).join('\n');
    assert.match(story, /loses all its files/);
    assert.match(story, /on the volume of another cluster/);
    assert.doesNotMatch(story, /that is left out/);
    assert.match(story, /has copied the latest snapshot/);
  });

  it('lose none when members are restored, and the source is to lose its files during the copy', () => {
    const wipes = [0, 1, 2].map((member) => ({ kind: 'wipe', atNs: 4e9 + 1e3, member, restartAfterNs: 1e8 }) as const);
    const faults = [{ kind: 'restore', atNs: 4e9, restartAfterNs: 1e8 } as const, ...wipes];
    const run = new ClusterRun({ ...drawClusterScenario(6), faults, faultsNs: 5e9 }, {});
    run.play();
    const story = run.story.lines.map(({ text }) => text).join('\n');
    assert.match(story, /is restored from.*loses all its files/s);
    assert.doesNotMatch(story, /loses all its files.*is restored from/s);
  });

  it('commit nothing while they are restored one after the other', async () => {
    const story = (await passes(clusterSuite, 14196, 'fault: restore')).story.map(({ text }) => text).join('\n');
    assert.doesNotMatch(/get the directories of the leader.*is restored from/s.exec(story)![0], /asks for votes/);
  });

  it('elect a leader over slow links, with a member that has fallen behind the purged log', async () => {
    await passes(clusterSuite, 2034, 'fault: slowness');
  });

  it('elect a leader on slow disks, whose only follower has to copy an earlier term', async () => {
    await passes(clusterSuite, 7141, 'fault: slowness', 'election: FOLLOWER_LOG_REPLICATION');
  });

  it('serve although two of five cannot send their log, and can follow each other', async () => {
    await passes(clusterSuite, 270200);
  });

  it('add a new member without floods cutting it off from the live log', async () => {
    const { story } = await passes(clusterSuite, 13070, 'request: flood');
    const told = story.map(({ text }) => text).join('\n');
    assert.match(told, /member 1 is added/);
    assert.doesNotMatch(told, /records the log too slowly/);
  });

  it('can be resumed when they lose their leader while suspended', () => {
    const faults = [
      { kind: 'suspend', atNs: 4e9, forNs: 3e9 },
      { kind: 'kill', atNs: 5e9, member: 'leader', afterOperations: 0, restartAfterNs: 3e9 },
    ] as const;
    const run = new ClusterRun({ ...drawClusterScenario(6), faults, faultsNs: 9e9 }, {});
    run.play();
    const story = run.story.lines.map(({ text }) => text).join('\n');
    assert.match(story, /newState=SUSPENDED.*is killed.*leads term 1.*oldState=SUSPENDED newState=ACTIVE/s);
  });
});

describe('simulated clusters that enforce equal results beside slow clients', () => {
  const feed: FeedScenario = {
    reactions: REACTIONS,
    way: 'offer',
    checksIsClosing: true,
    closesAfter: undefined,
    answersFirst: false,
    listLength: 4,
    messageLength: 5000,
    slowClients: Array(3).fill({ intervalNs: 3e8, readsNs: 1e9, stallsNs: 2e9 }),
    hasUpgrade: true,
  };
  const scenario = {
    ...drawClusterScenario(6),
    leftOut: undefined,
    slowness: undefined,
    silenceNs: 0,
    lastWork: undefined,
  };

  it('raise no false alarm in a crash, a restore and a rolling upgrade', () => {
    const faults = [
      { kind: 'crash', atNs: 4e9, member: 'leader', afterOperations: 0, restartAfterNs: 1e8 },
      { kind: 'restore', atNs: 9e9, restartAfterNs: 1e8 },
    ] as const;
    const run = new ClusterRun(
      { ...scenario, feed, faults, faultsNs: 10e9, fileSyncLevel: 1, removesMarkFiles: true },
      {},
    );
    run.play();
    assert.match(run.story.lines.map(({ text }) => text).join('\n'), /crashes.*is restored from.*is upgraded/s);
    assert([...run.story.visits.keys()].filter((what) => what.startsWith('feed')).length >= 3);
  });

  it('find a member that stores other values', () => {
    const run = new ClusterRun({ ...scenario, feed: { ...feed, oddMember: 1 }, faults: [] }, {});
    assert.throws(() => run.play(), /this member differs from .* in its replies/);
  });
});
