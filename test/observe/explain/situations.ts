import assert from 'node:assert/strict';
import { KIB, SemanticVersion } from '../../../src/agrona/internal.ts';
import { AeronArchive } from '../../../src/archive/client/mod.ts';
import { EVENT_LOG, Stage } from './stage.ts';

/** Situations that are made on purpose. Each returns the members when what it is named after has happened. */
export const SITUATIONS = {
  'quorum lost': async () => {
    const stage = new Stage();
    const leader = await stage.leader();
    for (const member of stage.members) {
      if (member !== leader) {
        member.kill();
      }
    }
    await stage.pass(12);
    return stage;
  },

  'split vote': async () => {
    // Requests for votes arrive after the others have become candidates themselves.
    const stage = new Stage({ links: { latencyNs: 450_000_000 } });
    const hasLostBallot = ({ host }: Stage['members'][number]) => {
      const { platform } = host.process('reader');
      const events = platform.files.exists(EVENT_LOG) ? platform.files.readWhole(EVENT_LOG) : undefined;
      return new TextDecoder().decode(events).includes('=CANDIDATE_BALLOT newState=CANVASS');
    };
    await stage.until(() => stage.members.filter(hasLostBallot).length > 1, 'two candidates lose');
    return stage;
  },

  'one-way link': async () => {
    const stage = new Stage();
    const leader = await stage.leader();
    const follower = stage.members.find((member) => member !== leader)!;
    stage.world.partitionOneWay([leader.host.name], [follower.host.name]);
    await stage.pass(20);
    return stage;
  },

  'wrong members string': async () => {
    const stage = new Stage({
      addressesOf: (id) => (id === 2 ? ['10.0.1.1', '10.0.1.2', '10.0.0.3'] : ['10.0.0.1', '10.0.0.2', '10.0.0.3']),
    });
    await stage.leader();
    await stage.pass(10);
    return stage;
  },

  'slow disk': async () => {
    const stage = new Stage({ fileSyncLevel: 1 });
    const leader = await stage.leader();
    leader.disk.set({ syncLatencyNs: 1_500_000_000 });
    await stage.client();
    await stage.pass(5);
    return stage;
  },

  'version mismatch': async () => {
    const stage = new Stage({
      consensusModuleOf: (id) => (id === 2 ? { appVersion: SemanticVersion.compose(2, 0, 0) } : {}),
    });
    await stage.leader();
    await stage.pass(10);
    return stage;
  },

  'purged log': async () => {
    const stage = new Stage();
    const leader = await stage.leader();
    const client = await stage.client();
    const follower = stage.members.find((member) => member !== leader)!;
    follower.kill();
    await stage.fillLog(client, 300 * 1024);
    const { platform } = leader.host.process('operator');
    const archive = AeronArchive.connectBlocking({
      platform,
      aeronDirectoryName: '/dev/shm/aeron',
      controlRequestChannel: `aeron:udp?endpoint=10.0.0.${leader.id + 1}:9001`,
      controlResponseChannel: `aeron:udp?endpoint=10.0.0.${leader.id + 1}:0`,
    });
    assert(archive.purgeSegments(0, 256 * KIB).block() > 0);
    archive.close();
    await stage.pass(11);
    stage.start(follower.id);
    await stage.pass(10);
    return stage;
  },

  'full disk': async () => {
    const stage = new Stage();
    const leader = await stage.leader();
    const client = await stage.client();
    const follower = stage.members.find((member) => member !== leader)!;
    follower.disk.setCapacity(follower.disk.totalLength - follower.disk.usableLength);
    await stage.fillLog(client, 300 * 1024);
    await stage.until(() => follower.recordedLogPosition === undefined, 'the member with the full disk leaves the log');
    await stage.pass(1);
    return stage;
  },

  'paused process': async () => {
    const stage = new Stage();
    const leader = await stage.leader();
    leader.pause();
    await stage.pass(12);
    return stage;
  },

  'client with wrong egress': async () => {
    const stage = new Stage();
    await stage.leader();
    stage.connect('localhost');
    await stage.pass(15);
    return stage;
  },
} satisfies Readonly<Record<string, () => Promise<Stage>>>;
