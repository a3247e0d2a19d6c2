import assert from 'node:assert/strict';
import { KIB, MIB } from '../../../src/agrona/internal.ts';
import { MemberDirectory, readIdentityRecord, writeIdentity } from '../../../src/cluster/files/mod.ts';
import { verifiedService } from '../../../src/cluster/service/mod.ts';
import { StoppedLog } from '../../../src/launch/member/repair-files.ts';
import { LOG_PORT } from '../../../src/simulation/member-components.ts';
import type { SimulatedMember } from '../../../src/simulation/mod.ts';
import { TextService } from '../../cluster/text-service.ts';
import { copyMember } from '../../simulation/suites/cluster/copy-member.ts';
import { onHost, SimulatedStandby } from '../../simulation/suites/standby/simulated-standby.ts';
import type { DiagnosedCluster } from './diagnosed-cluster.ts';
import { SITUATIONS } from './situations.ts';
import { ADDRESSES, Stage } from './stage.ts';

interface Setup {
  readonly cluster: DiagnosedCluster;
  readonly stage: Stage;
  /** The leader, if there is one, and the others in the order of their ids. */
  readonly members: readonly [SimulatedMember, SimulatedMember, SimulatedMember];
}

/** Provokes a finding, and does what its advice says. */
type Remedy = readonly [cause: string, begin: () => Promise<Stage>, play: (setup: Setup) => Promise<void>];

/** What remedies-served.slow.test.ts covers, because it needs the kit or the operating system. */
export const SERVED_CAUSES = [
  'paused effects',
  'failed effects',
  'kept outcomes',
  'missing worker',
  'failed timers',
  'busy service',
  'suspended handler',
  'refused datagram',
  'directory in use',
] as const;

const healthy =
  (options: Stage['options'] = {}) =>
  async () => {
    const stage = new Stage(options);
    await stage.leader();
    return stage;
  };
const configured = (options: object) => healthy({ consensusModuleOf: () => options });
const cutOff = ({ world, members }: Stage, { host }: SimulatedMember) =>
  world.partition(
    [host.name],
    members.map((member) => member.host.name).filter((name) => name !== host.name),
  );
const leaveFree = ({ disk }: SimulatedMember, length: number) =>
  disk.setCapacity(disk.totalLength - disk.usableLength + length);
const garble = ({ host }: SimulatedMember, path: string) =>
  onHost(host, ({ files }) => files.writeWhole(path, files.readWhole(path).slice().fill(0x55, 0, 48)));

const setAside = ({ host }: SimulatedMember, isKept: boolean) =>
  onHost(host, (platform) =>
    new StoppedLog(platform, new MemberDirectory(platform.files, '')).setAside('a test', isKept),
  );

const greeting = (text: string) =>
  verifiedService(
    { onSessionOpen: (session) => void session.offer(Buffer.from(text)), onSessionMessage() {} },
    { code: 'a' },
  );

export const REMEDIES: readonly Remedy[] = [
  [
    'suspended cluster',
    healthy(),
    async ({ cluster, members: [leader] }) => {
      cluster.tool(leader, 'suspend');
      await cluster.shows(/is suspended/, new RegExp(`cluster-tool ./member-${leader.id}/cluster. resume`));
      cluster.tool(leader, 'resume');
    },
  ],
  [
    'unreadable files',
    healthy(),
    async ({ cluster, members: [, follower] }) => {
      const rename = (from: string, to: string) => onHost(follower.host, ({ files }) => files.rename(from, to));
      follower.kill();
      rename('/cluster', '/moved');
      await cluster.shows(/cluster does not exist/, /^$/);
      rename('/moved', '/cluster');
      cluster.restart(follower);
    },
  ],
  [
    'version mismatch',
    SITUATIONS['version mismatch'],
    async ({ cluster, stage }) => {
      await cluster.shows(/^Member 2 cannot join/, /the same appVersion/);
      stage.options = {};
      cluster.restart(stage.members[2]!);
    },
  ],
  [
    'lost long packets',
    healthy(),
    async ({ cluster, stage, members: [leader, follower] }) => {
      stage.world.link(leader.host.name, follower.host.name).set({ mtu: 1280 });
      void (await stage.client()).send('x'.repeat(3000));
      await cluster.shows(/^The network loses long datagrams/, /aeron\.mtu\.length=1184 /);
      stage.options = { variables: { AERON_MTU_LENGTH: '1184' } };
      stage.members.forEach((member) => void cluster.restart(member));
    },
  ],
  [
    'different logs',
    healthy(),
    async ({ cluster, stage, members: [first, ahead, rolledBack] }) => {
      const old = stage.world.host('old disk', { addresses: ['10.0.9.1'] });
      await stage.pass(1);
      copyMember(rolledBack.host, old);
      first.kill();
      await stage.leader();
      await stage.pass(1);
      ahead.kill();
      rolledBack.wipe();
      copyMember(old, rolledBack.host);
      [first, rolledBack].forEach((member) => void cluster.restart(member));
      await stage.leader();
      cluster.restart(ahead);
      await cluster.shows(new RegExp(`^Member ${ahead.id} has committed another log`), /A member cannot follow/);
      ahead.wipe();
      cluster.restart(ahead);
    },
  ],
  [
    'foreign data',
    healthy(),
    async ({ cluster, stage, members: [, foreign] }) => {
      await stage.pass(1);
      foreign.kill();
      const directory = new MemberDirectory(foreign.host.process('operator').platform.files, '');
      writeIdentity(directory, { ...readIdentityRecord(directory), timeline: 'f'.repeat(16) });
      cluster.restart(foreign);
      await cluster.shows(
        new RegExp(`ember ${foreign.id} .*the data of different clusters or timelines`),
        /aeron repair/,
      );
      foreign.wipe();
      cluster.restart(foreign);
    },
  ],
  [
    'different results',
    healthy({ newService: (id) => greeting(id === 1 ? 'hi' : 'hello') }),
    async ({ cluster, stage }) => {
      await stage.client();
      await cluster.shows(
        /^The service of member 1 has had other results than on members 0, 2, first at/,
        /same code, settings/,
      );
      stage.options = { newService: () => greeting('hello') };
      cluster.restart(stage.members[1]!);
    },
  ],
  [
    'other history',
    healthy(),
    async ({ cluster, stage, members: [ahead, ...others] }) => {
      const old = others.map(({ id }) => stage.world.host(`old disk ${id}`, { addresses: [`10.0.9.${id + 1}`] }));
      others.forEach((member, i) => void copyMember(member.host, old[i]!));
      await stage.fillLog(await stage.client(), 20 * KIB);
      await stage.pass(2);
      ahead.kill();
      for (const [i, member] of others.entries()) {
        member.wipe();
        copyMember(old[i]!, member.host);
      }
      for (const member of others) {
        cluster.restart(member);
      }
      await stage.leader();
      cluster.restart(ahead);
      await cluster.shows(new RegExp(`^Member ${ahead.id} has a log`), /stop it, and run `aeron repair`/);
      ahead.wipe();
      cluster.restart(ahead);
    },
  ],
  [
    'full disk',
    SITUATIONS['full disk'],
    async ({ cluster, members: [, follower] }) => {
      await cluster.shows(/^Member 1 has no space/, /make the disk larger: the member then continues/);
      leaveFree(follower, 1e12);
    },
  ],
  [
    'filling disk',
    configured({ purgeLog: true }),
    async ({ cluster, members: [, follower] }) => {
      leaveFree(follower, 100 * MIB);
      await cluster.shows(/has had less than/, /make the disk larger/);
      leaveFree(follower, 1e12);
    },
  ],
  [
    'broken disk',
    healthy(),
    async ({ cluster, stage, members: [, follower] }) => {
      follower.disk.set({ writeError: 1 });
      await stage.client();
      await cluster.shows(/cannot write to its disk/, /Repair the disk and restart/);
      follower.disk.set({ writeError: 0 });
      cluster.restart(follower);
    },
  ],
  [
    'slow disk',
    healthy({ fileSyncLevel: 1 }),
    async ({ cluster, stage, members: [, follower] }) => {
      const client = await stage.client();
      follower.disk.set({ syncLatencyNs: 1_500_000_000 });
      for (let i = 0; i < 20; i++) {
        await stage.fillLog(client, 1);
        await stage.pass(0.5);
      }
      await cluster.shows(/disk of member \d is slow/, /its own disk/);
      follower.disk.set({ syncLatencyNs: 0 });
    },
  ],
  [
    'unhealthy member',
    healthy(),
    async ({ cluster, stage, members: [leader, follower] }) => {
      const client = await stage.client();
      const link = stage.world.link(leader.host.name, follower.host.name);
      link.set({ blockedPorts: [LOG_PORT] });
      for (let i = 0; i < 24; i++) {
        await stage.fillLog(client, 1);
        await stage.pass(0.25);
      }
      await cluster.shows(/is unhealthy/, /the link from the leader/);
      link.reset();
    },
  ],
  [
    'purged log',
    SITUATIONS['purged log'],
    async ({ cluster, members: [leader, follower] }) => {
      await cluster.shows(/cannot catch up/, /Take a snapshot.*the lagging member, run `aeron repair`/);
      cluster.tool(leader, 'snapshot');
      follower.wipe();
      cluster.restart(follower);
    },
  ],
  [
    'fallen behind',
    configured({ purgeLog: true }),
    async ({ cluster, stage, members: [leader, follower] }) => {
      const client = await stage.client();
      cutOff(stage, follower);
      await stage.pass(5);
      for (let i = 0; i < 3; i++) {
        await stage.fillLog(client, 150 * KIB);
        cluster.tool(leader, 'snapshot');
      }
      await stage.pass(10);
      stage.world.heal();
      await cluster.shows(/has ended, because it needs the log/, /^Start it again/);
      cluster.restart(follower);
    },
  ],
  ...[1, 2].map(
    (recordingId): Remedy => [
      'damaged snapshot',
      healthy(),
      async ({ cluster, stage, members }) => {
        cluster.tool(members[0], 'snapshot');
        await stage.pass(1);
        for (const member of members) {
          member.kill();
        }
        garble(members[0], `/archive/${recordingId}-0.rec`);
        cluster.restart(members[0]);
        await cluster.shows(/cannot be loaded/, /invalidate-latest-snapshot/);
        members[0].kill();
        cluster.tool(members[0], 'invalidate-latest-snapshot');
        for (const member of members) {
          cluster.restart(member);
        }
      },
    ],
  ),
  [
    'awaited copy',
    healthy(),
    async ({ cluster, members }) => {
      members.forEach((member) => void member.kill());
      setAside(members[1], false);
      cluster.restart(members[1]);
      await cluster.shows(/needs a copy of the leader's data, because its data was set aside\.$/, /^Start the other/);
      [members[0], members[2]].forEach((member) => void cluster.restart(member));
    },
  ],
  [
    'old log',
    healthy(),
    async ({ cluster, stage, members: [, follower] }) => {
      follower.kill();
      const path = setAside(follower, true);
      cluster.restart(follower);
      await stage.pass(5);
      await cluster.shows(new RegExp(`keeps an old log in ${path}`), /delete or move the folder/);
      onHost(follower.host, ({ files }) => files.removeTree(path));
    },
  ],
  [
    'missing commit',
    healthy(),
    async ({ cluster, stage, members: [leader, rolledBack, witness] }) => {
      const old = stage.world.host('old disk', { addresses: ['10.0.9.1'] });
      await stage.pass(1);
      copyMember(rolledBack.host, old);
      stage.world.link(leader.host.name, witness.host.name).set({ blockedPorts: [LOG_PORT] });
      await stage.client();
      await stage.pass(0.5);
      leader.kill();
      stage.world.link(leader.host.name, witness.host.name).set({ blockedPorts: [] });
      rolledBack.wipe();
      copyMember(old, rolledBack.host);
      cluster.restart(rolledBack);
      await cluster.shows(new RegExp(`^Member ${witness.id} elects no leader`), /^Start the other members/);
      cluster.restart(leader);
    },
  ],
  [
    'wrong members string',
    SITUATIONS['wrong members string'],
    async ({ cluster, stage }) => {
      await cluster.shows(/^Member 2 sends to/, /the same clusterMembers/);
      stage.options = {};
      cluster.restart(stage.members[2]!);
    },
  ],
  [
    'one-way link',
    SITUATIONS['one-way link'],
    async ({ cluster, stage }) => {
      await cluster.shows(/do not reach member 1/, /firewalls/);
      stage.world.heal();
    },
  ],
  [
    'slow service',
    healthy(),
    async ({ cluster, stage, members }) => {
      void (await stage.client()).send('work 0.5');
      await cluster.shows(/has taken up to/, /Make it smaller/);
      await stage.pass(2);
      for (const member of members) {
        member.kill();
      }
      for (const member of members) {
        member.start([Object.assign(new TextService(), { onSessionMessage() {} })]);
      }
    },
  ],
  [
    'recent errors',
    healthy(),
    async ({ cluster, stage, members }) => {
      void (await stage.client()).send('throw no space left in the car park');
      await cluster.shows(/error was logged/, /Fix those that repeat/);
      assert.equal(cluster.findings().length, 1, 'the text of a service is not taken for a full disk');
      for (const member of members) {
        member.kill();
      }
      for (const member of members) {
        member.start([Object.assign(new TextService(), { onSessionMessage() {} })]);
      }
    },
  ],
  [
    'paused process',
    SITUATIONS['paused process'],
    async ({ cluster, stage }) => {
      await cluster.shows(/^Member 0 is suspended/, /kill -CONT/);
      stage.members[0]!.resume();
    },
  ],
  [
    'late service',
    healthy(),
    async ({ cluster, members: [, follower] }) => {
      follower.kill();
      follower.start([]);
      await cluster.shows(/is waiting for its service/, /^Start its service container/);
      cluster.restart(follower);
    },
  ],
  [
    'late snapshot',
    healthy({
      isOneLoop: false,
      variables: { AERON_CLIENT_LIVENESS_TIMEOUT: '100s', AERON_PUBLICATION_UNBLOCK_TIMEOUT: '200s' },
    }),
    async ({ cluster, members: [leader, follower] }) => {
      follower.pauseComponent('service-0');
      cluster.tool(leader, 'snapshot');
      await cluster.shows(
        new RegExp(`^A snapshot of member ${follower.id} is waiting for its service 0\\.$`),
        /fix the cause, and restart the member/,
      );
      cluster.restart(follower);
    },
  ],
  [
    'ended member',
    healthy(),
    async ({ cluster, members: [leader] }) => {
      leader.kill();
      await cluster.shows(/is not running: it was killed/, new RegExp(`^Start member ${leader.id}`));
      cluster.restart(leader);
    },
  ],
  [
    'unreachable member',
    healthy(),
    async ({ cluster, members: [leader, follower] }) => {
      cluster.hosts.splice(0, 3, leader.host);
      assert.deepEqual(cluster.findings(), []);
      follower.kill();
      await cluster.shows(new RegExp(`no answer from .* ${ADDRESSES[follower.id]}:9003`), /^Start that member/);
      cluster.restart(follower);
    },
  ],
  [
    'lagging member',
    healthy(),
    async ({ cluster, stage, members: [, follower] }) => {
      const client = await stage.client();
      cutOff(stage, follower);
      await stage.pass(5);
      await stage.fillLog(client, 1.2 * MIB);
      await cluster.shows(/bytes of the log left to receive/, /the link from the leader/);
      stage.world.heal();
    },
  ],
  [
    'overloaded cluster',
    healthy(),
    async ({ cluster, stage }) => {
      const client = await stage.client();
      stage.costsNs.fill(20e6);
      for (let i = 0; i < 5000; i++) {
        client.send('add 1').catch(() => {});
      }
      await cluster.shows(/is overloaded.* Service 0 can apply about 4.8 kB of the log/, /make the service faster/);
      stage.costsNs.fill(0);
    },
  ],
  [
    'limited cluster',
    healthy({ fileSyncLevel: 1, consensusModuleOf: () => ({ logChannel: 'aeron:udp?term-length=64k' }) }),
    async ({ cluster, stage, members: [, ...followers] }) => {
      const client = await stage.client();
      const setLatency = (syncLatencyNs: number) => followers.map(({ disk }) => disk.set({ syncLatencyNs }));
      setLatency(300e6);
      for (let i = 0; i < 200; i++) {
        client.send('x'.repeat(1000)).catch(() => {});
      }
      await cluster.shows(/holds back calls: they wait for a follower/, /check the disk/);
      setLatency(0);
    },
  ],
  [
    'member backlog',
    healthy(),
    async ({ cluster, stage, members: [, follower] }) => {
      const client = await stage.client();
      stage.costsNs[follower.id] = 50e6;
      for (let i = 0; i < 200; i++) {
        client.send('add 1').catch(() => {});
      }
      await cluster.shows(new RegExp(`^Member ${follower.id} has a backlog`), /as much CPU time as the others/);
      stage.costsNs.fill(0);
    },
  ],
  [
    'quorum lost',
    SITUATIONS['quorum lost'],
    async ({ cluster, stage }) => {
      await cluster.shows(/^No leader can be elected/, /^Start members 1 and 2/);
      stage.start(1);
      stage.start(2);
    },
  ],
  [
    'unfinished election',
    async () => new Stage(),
    async ({ cluster, members: [, , last] }) => {
      last.kill();
      await cluster.shows(/have just started/, /^Start the others/);
      cluster.restart(last);
    },
  ],
  [
    'no leader',
    SITUATIONS['split vote'],
    async ({ cluster, stage }) => {
      await cluster.shows(/^No member here leads or follows/, /without long delays/);
      stage.world.setLinks({ latencyNs: 100_000 });
    },
  ],
  [
    'split vote',
    SITUATIONS['split vote'],
    async ({ cluster, stage }) => {
      assert.match(cluster.logged()[0]!.advice, /find the cause of the delays/);
      stage.world.setLinks({ latencyNs: 100_000 });
      await cluster.recovers();
      assert.deepEqual(cluster.logged(), []);
    },
  ],
  [
    'wrong clock',
    configured({ agreedClusterTime: true }),
    async ({ cluster, members: [, , { host }] }) => {
      host.setClockOffset(5_000);
      await cluster.shows(/is 5 \w+ fast/, /^Synchronize it/);
      host.setClockOffset(0);
    },
  ],
  [
    'clock jump',
    configured({ agreedClusterTime: true }),
    async ({ cluster, members }) => {
      for (const { host } of members) {
        host.setClockOffset(48 * 3_600_000);
      }
      await cluster.shows(/have jumped 48\.0 hours/, /^Correct them/);
      for (const { host } of members) {
        host.setClockOffset(0);
      }
    },
  ],
  [
    'detached standby',
    healthy(),
    async ({ cluster, stage }) => {
      const standby = new SimulatedStandby(stage.world);
      cluster.hosts.push(standby.host);
      cutOff(stage, standby.asMember);
      standby.start(ADDRESSES, []);
      await cluster.shows(/follows no member/, /can reach the members/);
      stage.world.heal();
    },
  ],
  [
    'ended component',
    healthy(),
    async ({ cluster, stage }) => {
      const standby = new SimulatedStandby(stage.world);
      cluster.hosts.push(standby.host);
      standby.start(ADDRESSES, []);
      await cluster.recovers();
      standby.kill();
      await cluster.shows(/the archive and the standby in \S+ was killed/, /^Start it again/);
      standby.start(ADDRESSES, []);
    },
  ],
  [
    'refused client',
    configured({ maxConcurrentSessions: 1 }),
    async ({ cluster, stage, members }) => {
      await stage.client();
      stage.connect();
      await cluster.shows(/rejected a client: concurrent session limit/, /raise maxConcurrentSessions/);
      stage.options = {};
      for (const member of members) {
        cluster.restart(member);
      }
    },
  ],
  [
    'client with wrong egress',
    healthy(),
    async ({ cluster, stage }) => {
      const { world } = stage;
      world.setName('laptop', ['10.0.0.101']);
      stage.connect('laptop');
      await stage.pass(0.002);
      world.setName('laptop', []);
      await cluster.shows(/cannot answer a client/, /an address of the client that the members can reach/);
      await stage.client();
    },
  ],
];
