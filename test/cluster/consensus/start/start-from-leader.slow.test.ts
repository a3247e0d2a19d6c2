import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Authenticator, CountersReader, type CredentialsSupplier } from '../../../../src/agrona/mod.ts';
import { ClusterControlToggle } from '../../../../src/cluster/consensus/mod.ts';
import { EntryType, MemberDirectory, RecordingLog } from '../../../../src/cluster/files/mod.ts';
import { AeronCounters, CncFile } from '../../../../src/protocol/internal.ts';
import { ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY } from '../../../../src/simulation/member-components.ts';
import type { SimulatedMember } from '../../../../src/simulation/mod.ts';
import { AERON_DIRECTORY } from '../node-world.ts';
import { leaveFreeOn, SEGMENT } from '../purging-members.ts';
import { ThreeMembers } from '../three-members.ts';

const { NEUTRAL, SNAPSHOT } = ClusterControlToggle;
const SECOND_NS = 1_000_000_000;
const FORGOTTEN_NS = 11 * SECOND_NS;
/** Twenty messages of this length are replicated in more than one step. */
const LONG_MESSAGE = 'add 1'.padEnd(8000);

const bytesOf = (text: string) => new TextEncoder().encode(text);
const textOf = (bytes: Uint8Array) => new TextDecoder().decode(bytes);
const CREDENTIALS: CredentialsSupplier = {
  encodedCredentials: () => bytesOf('a member'),
  onChallenge: (challenge) => bytesOf(`${textOf(challenge)} secret`),
};

/** Accepts every client, and backups that have `CREDENTIALS`. */
function askTwice(): Authenticator {
  let credentials = '';
  const keep = (sessionId: number, encoded: Uint8Array) => {
    credentials = sessionId < 0 ? textOf(encoded) : credentials;
  };
  return {
    onConnectRequest: keep,
    onChallengeResponse: keep,
    onConnectedSession(session) {
      if (session.sessionId >= 0) {
        session.authenticate(bytesOf('client'));
      } else if (credentials === 'a member') {
        session.challenge(bytesOf('the'));
      } else {
        session.reject();
      }
    },
    onChallengedSession(session) {
      if (credentials === 'the secret') {
        session.authenticate(bytesOf('member'));
      } else if (credentials !== 'a member') {
        session.reject();
      }
    },
  };
}

/** A cluster whose log has messages before a snapshot and after it. */
async function withSnapshot(three: ThreeMembers, message = 'add 1', ballast = 0): Promise<SimulatedMember> {
  await three.connect();
  const leader = await three.leader();
  if (ballast > 0) {
    three.send(`grow ${ballast}`);
  }
  for (let i = 0; i < 20; i++) {
    three.send(message);
  }
  await three.until(() => three.messages.includes('sum 20'));
  three.toggle(leader, NEUTRAL, SNAPSHOT);
  await three.until(() => three.logs.every((lines) => lines.some((line) => line.startsWith('SNAPSHOT'))));
  await three.settle();
  three.send('add 2');
  await three.until(() => three.messages.includes('sum 22'));
  return leader;
}

/** The terms that have ended, as a member would announce them to one that lags behind. */
function termsOf({ host }: SimulatedMember): string[] {
  const log = new RecordingLog(host.process('reader').platform, CLUSTER_DIRECTORY, false);
  try {
    return log.entries
      .filter(({ type, logPosition }) => type === EntryType.TERM && logPosition >= 0)
      .map((entry) => `${entry.leadershipTermId}: ${entry.termBaseLogPosition} to ${entry.logPosition}`);
  } finally {
    log.close();
  }
}

/** The recordings that have files in the archive of a member. */
function recordingsOf({ host }: SimulatedMember): string[] {
  const names = host.process('reader').platform.files.list(ARCHIVE_DIRECTORY);
  const ids = names.filter((name) => name.endsWith('.rec')).map((name) => name.split('-')[0]!);
  return [...new Set(ids)];
}

/** Cuts a member off from the leader when a part of the log has been copied, by default until the copy has ended. */
async function interrupt(
  three: ThreeMembers,
  member: SimulatedMember,
  leader: SimulatedMember,
  meanwhile?: () => Promise<void>,
): Promise<void> {
  const cnc = CncFile.tryMap(member.host.process('observer').platform, AERON_DIRECTORY);
  assert(cnc instanceof CncFile);
  const counters = new CountersReader(cnc.countersMetaDataBuffer, cnc.countersValuesBuffer);
  const isCopied = (id: number) =>
    counters.getCounterTypeId(id) === AeronCounters.ARCHIVE_RECORDING_POSITION_TYPE_ID &&
    counters.getCounterValue(id) > 0;
  await three.until(() => counters.findAllocated(isCopied) >= 0, 'a part is copied');
  three.world.partition([member.host.name], [leader.host.name]);
  await (meanwhile?.() ?? three.until(() => counters.findAllocated(isCopied) < 0, 'the copy has ended'));
  three.world.heal();
  cnc.close();
}

/** A member that has lost its disk starts. */
async function startWiped(three: ThreeMembers, member: SimulatedMember): Promise<void> {
  member.wipe();
  await three.settle(FORGOTTEN_NS);
  three.logs[member.id]!.length = 0;
  three.cluster.start(member.id);
}

/** Wipes a member, starts it, and waits until it is back. */
async function wipe(three: ThreeMembers, member: SimulatedMember): Promise<void> {
  await startWiped(three, member);
  await three.until(() => member.leadershipTermId === three.cluster.leader?.leadershipTermId, 'it is back');
  await three.until(() => three.logs[member.id]!.length > 0);
}

describe('a member that has lost all of its files', () => {
  it('copies the latest snapshot of the leader', async () => {
    const errors: string[] = [];
    const three = new ThreeMembers({ onError: (_, { message }) => errors.push(message) });
    const leader = await withSnapshot(three);
    const [member, other] = three.cluster.members.filter((each) => each !== leader);
    await wipe(three, member!);
    assert.match(three.logs[member!.id]![0]!, /^START from sum=20 /, errors.join('\n'));
    assert(
      errors.every((message) => !message.includes('could not copy log and snapshots from the leader')),
      errors.join('\n'),
    );
    other!.kill();
    three.send('add 4');
    await three.until(() => three.messages.includes('sum 26'), 'it counts for the quorum');
  });

  it('sends its credentials to the leader, and answers its challenge', async () => {
    const errors: string[] = [];
    const three = new ThreeMembers({
      consensusModule: { authenticatorSupplier: askTwice, credentialsSupplier: CREDENTIALS },
      onError: (_, { message }) => errors.push(message),
    });
    const leader = await withSnapshot(three);
    await wipe(three, three.cluster.members.find((each) => each !== leader)!);
    const starts = three.logs.map(([line]) => line!.slice(0, 17)).sort();
    assert.deepEqual(starts, ['START from sum=20', 'START new', 'START new'], errors.join('\n'));
  });

  it('replays the whole log when the leader refuses a copy', async () => {
    const three = new ThreeMembers({ consensusModule: { authenticatorSupplier: askTwice } });
    const leader = await withSnapshot(three);
    const [member, other] = three.cluster.members.filter((each) => each !== leader);
    await wipe(three, member!);
    await three.until(() => member!.electionState === 17);
    other!.kill();
    assert.equal(three.logs[member!.id]![0], 'START new');
    await three.connect();
    three.send('add 4');
    await three.until(() => three.messages.includes('sum 26'), 'it counts for the quorum');
  });

  it('has the skipped calls before it applies the log, even without a copy', async () => {
    const three = new ThreeMembers({ consensusModule: { authenticatorSupplier: askTwice } });
    const directoryOf = ({ host }: SimulatedMember) =>
      MemberDirectory.ofCluster(host.process('operator').platform.files, CLUSTER_DIRECTORY);
    for (const each of three.cluster.members) {
      directoryOf(each).replace('skipped-calls', '96.0\n192.1\n');
    }
    const leader = await withSnapshot(three);
    const member = three.cluster.members.find((each) => each !== leader)!;
    directoryOf(member).replace('skipped-calls', undefined);
    await startWiped(three, member);
    await three.until(() => three.logs[member.id]!.length > 1);
    assert.equal(three.logs[member.id]![0], 'START new');
    assert.equal(directoryOf(member).read('skipped-calls'), '96.0\n192.1');
  });

  it('copies a snapshot of an earlier term than the current one', async () => {
    const errors: string[] = [];
    const three = new ThreeMembers({ onError: (_, { message }) => errors.push(message) });
    let leader = await withSnapshot(three);
    const { id } = leader;
    leader.kill();
    await three.connect();
    leader = await three.leader();
    three.send('add 100');
    await three.settle(FORGOTTEN_NS);
    three.cluster.start(id);
    await three.until(() => three.cluster.members.every((each) => each.leadershipTermId === leader.leadershipTermId));
    const [member, other] = three.cluster.members.filter((each) => each !== leader);
    await wipe(three, member!);
    assert.match(three.logs[member!.id]![0]!, /^START from sum=20 /, errors.join('\n'));
    assert.deepEqual(termsOf(member!), termsOf(leader));
    other!.kill();
    three.send('add 1000');
    await three.until(() => three.messages.includes('sum 1122'), 'it counts for the quorum');
    await wipe(three, other!);
    leader.kill();
    await three.connect();
    await three.leader();
    three.send('add 10000');
    await three.until(() => three.messages.includes('sum 11122'), 'one of the two leads');
  });

  it('copies the next snapshot if the leader deletes one meanwhile', async () => {
    const errors: string[] = [];
    const three = new ThreeMembers({
      consensusModule: { purgeLog: true, purgeStorageSpaceThreshold: 2 ** 50 },
      onError: (_, { message }) => errors.push(message),
    });
    const leader = await withSnapshot(three, LONG_MESSAGE, SEGMENT);
    const member = three.cluster.members.find((each) => each !== leader)!;
    await startWiped(three, member);
    await interrupt(three, member, leader, async () => {
      leaveFreeOn(leader.host, 3 * SEGMENT);
      three.toggle(leader, NEUTRAL, SNAPSHOT);
      await three.until(() => !recordingsOf(leader).includes('1'), 'the first snapshot is deleted');
    });
    await three.until(() => three.logs[member.id]!.length > 0);
    assert.match(three.logs[member.id]![0]!, /^START from sum=22 /, errors.join('\n'));
    assert.doesNotMatch(errors.join('\n'), /could not copy/);
  });

  it('continues a copy that was interrupted', async () => {
    const errors: string[] = [];
    const three = new ThreeMembers({
      consensusModule: { replicationProgressTimeoutNs: 60 * SECOND_NS },
      onError: (_, { message }) => errors.push(message),
    });
    const leader = await withSnapshot(three, LONG_MESSAGE);
    const member = three.cluster.members.find((each) => each !== leader)!;
    await startWiped(three, member);
    for (let i = 0; i < 2; i++) {
      await interrupt(three, member, leader);
    }
    await three.until(() => three.logs[member.id]!.length > 0);
    assert.match(three.logs[member.id]![0]!, /^START from sum=20 /, errors.join('\n'));
    assert.deepEqual(recordingsOf(member), ['0', '1', '2'], 'the log and two snapshots');
  });
});
