import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AgentTerminationError, AtomicBuffer, SECOND_NS } from '../../../src/agrona/internal.ts';
import { ControlledFragmentAction } from '../../../src/client/mod.ts';
import { createAdminContext } from '../../../src/cluster/admin/mod.ts';
import { ExtensionLog } from '../../../src/cluster/consensus/extension/extension-log.ts';
import type { Change } from '../../../src/cluster/consensus/mod.ts';
import {
  CloseReason,
  type ConsensusControlState,
  type ConsensusModuleControl,
  type ConsensusModuleExtension,
  type ConsensusModuleOptions,
  type ExtensionMessage,
  type ExtensionPublication,
} from '../../../src/cluster/mod.ts';
import { Observer } from '../../../src/observe/mod.ts';
import { copyFromCluster, readState, writeMember } from '../../../src/operations/backup/mod.ts';
import type { SimulatedHost } from '../../../src/platform/simulated/mod.ts';
import { ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY, endpointsOf } from '../../../src/simulation/member-components.ts';
import { SimulatedMember } from '../../../src/simulation/mod.ts';
import { issue, MEMBER } from '../../security/keys.ts';
import { onHost, SimulatedStandby, snapshotsOn } from '../../simulation/suites/standby/simulated-standby.ts';
import { TextService } from '../text-service.ts';
import { Site, type SiteClient } from './session-site.ts';

const { ABORT, CONTINUE } = ControlledFragmentAction;
const ADDRESSES = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
const STANDBY_ADDRESS = '10.0.0.100';
const textOf = (bytes: Uint8Array) => new TextDecoder().decode(bytes.slice()).trim();

/** An SBE header with a template id that the cluster also uses, a session id, and a text. */
function encode(sessionId: number, text: string, schemaId = 7001): AtomicBuffer {
  const message = AtomicBuffer.ofString('\0'.repeat(12) + text);
  message.putInt16(2, 1);
  message.putInt16(4, schemaId);
  message.putInt32(8, sessionId);
  return message;
}

/** Its state is the list of all events of the log. */
class Journal implements ConsensusModuleExtension {
  control!: ConsensusModuleControl;
  log: ExtensionPublication | undefined;
  entries: string[] = [];
  loadedCount = 0;

  get notes(): string[] {
    return this.entries.filter((entry) => !entry.startsWith('#'));
  }

  onStart(control: ConsensusModuleControl, snapshot: readonly AtomicBuffer[] = []): void {
    this.control = control;
    this.entries = snapshot.filter(({ capacity }) => capacity > 0).map(({ u8 }) => textOf(u8));
    this.loadedCount = this.entries.length;
  }

  onElectionComplete({ logPublication }: ConsensusControlState): void {
    this.log = logPublication;
  }

  onIngressExtensionMessage(...[, , , , buffer, offset, length]: ExtensionMessage): ControlledFragmentAction {
    const session = this.control.senderSession(buffer.getInt32(offset + 8));
    return session === undefined || this.log!.offer(buffer, offset, length) > 0 ? CONTINUE : ABORT;
  }

  onLogExtensionMessage(...[, , , , buffer, offset, length]: ExtensionMessage): void {
    const text = textOf(buffer.u8.subarray(offset + 4, offset + length));
    assert.notEqual(text, 'poison', 'poisoned');
    this.entries.push(text);
    if (text === 'bye') {
      this.control.closeClusterSession(buffer.getInt32(offset));
    }
  }

  onSessionOpened(id: number, principal: Uint8Array): void {
    this.entries.push(`#open ${id}${textOf(principal).includes('ada') ? ' ada' : ''}`);
  }

  onSessionClosed(id: number, reason: CloseReason): void {
    this.entries.push(`#close ${id} ${reason}`);
  }

  onNewLeadershipTerm({ leadershipTermId }: ConsensusControlState): void {
    this.entries.push(`#term ${leadershipTermId}`);
  }

  onTakeSnapshot(snapshot: ExtensionPublication): void {
    // The first message is fragmented, and the last is empty.
    for (const [index, entry] of [...this.entries, ''].entries()) {
      const message = AtomicBuffer.ofString(entry.padEnd(index === 0 ? 3000 : 0));
      snapshot.offer(message, 0, message.capacity);
    }
  }
}

interface Setup {
  readonly memberCount?: number;
  readonly options?: ConsensusModuleOptions;
  /** Replaces callbacks of each journal when its member starts. */
  readonly overrides?: ConsensusModuleExtension;
  readonly isSecured?: boolean;
  readonly seed?: number;
}

function launch({ memberCount = 3, options, overrides, isSecured, seed }: Setup = {}) {
  const journals: Journal[] = [];
  const consensusModuleExtension = () => {
    journals.unshift(Object.assign(new Journal(), overrides));
    return journals[0]!;
  };
  const consensusModule = { ...options, consensusModuleExtension };
  const site = new Site({ memberCount, consensusModule }, isSecured ? MEMBER : undefined, seed);
  const journalOf = (id: number) => journals.find(({ control }) => control?.memberId === id)!;
  return {
    site,
    members: site.cluster.members,
    journalOf,
    /** Checks that all members have the same state, and returns one of them. */
    agreed(): Journal {
      site.settle();
      for (const { id } of site.cluster.members) {
        assert.deepEqual(journalOf(id).entries, journalOf(0).entries);
      }
      return journalOf(0);
    },
    snapshot(): void {
      site.settle();
      assert(site.leader.takeSnapshot());
      site.pass(SECOND_NS);
    },
    /** Starts the last member of a list on the files of a host. */
    startOn(host: SimulatedHost, addresses: string[], services: TextService[] = []): SimulatedMember {
      const member = new SimulatedMember(host, {
        id: addresses.length - 1,
        settings: {
          addresses,
          fileSyncLevel: 0,
          serviceCount: services.length,
          consensusModule: services.length > 0 ? {} : consensusModule,
        },
        onError: (_component, error) => site.errors.push(String(error)),
      });
      member.joinsCluster = addresses.length > 1;
      member.removeMarkFiles();
      member.start(services);
      return member;
    },
    awaitError: (pattern: RegExp) => site.until(() => site.errors.some((text) => pattern.test(text))),
  };
}

function send({ site, session }: SiteClient, text: string, sessionId = session.clusterSessionId): void {
  site.until(() => (session.ingressPublication?.offer(encode(sessionId, text)) ?? 0) > 0);
}

function change(site: Site, request: Change): void {
  const id = BigInt(site.world.now);
  site.until(() => site.cluster.members.some((member) => member.askForChange(id, request)?.status === 'DONE'));
}

function unhealthyReasonOf({ host }: SimulatedMember): string | undefined {
  return onHost(
    host,
    (platform) => new Observer(platform, { directories: [CLUSTER_DIRECTORY] }).observe().members[0]!.unhealthyReason,
  );
}

describe('a consensus module extension', () => {
  for (const isSecured of [false, true]) {
    it(`keeps its state through failover, handover and restarts, ${isSecured ? 'with' : 'without'} security`, () => {
      const { site, members, agreed, snapshot } = launch({ isSecured });
      const ada = site.client(isSecured ? issue('client:ada') : undefined);
      const { clusterSessionId } = ada.session;
      send(ada, 'one');
      send(site.client(isSecured ? issue('client:eve') : undefined), 'not from ada', clusterSessionId);
      snapshot();
      const { leader } = site;
      leader.kill();
      site.settle();
      send(ada, 'two');
      site.restart(leader);
      site.settle();
      change(site, { type: 'handOver', memberId: leader.id });
      site.settle();
      send(ada, 'bye');
      site.until(() => ada.session.isClosed);
      for (const request of ['ABORT', 'SHUTDOWN'] as const) {
        site.settle();
        assert(site.leader.request(request));
        site.pass(SECOND_NS);
        for (const member of members) {
          assert(!member.isRunning);
          site.restart(member);
        }
        const { entries, loadedCount, notes } = agreed();
        assert.deepEqual(notes, ['one', 'two', 'bye']);
        assert.equal(loadedCount > entries.indexOf('bye'), request === 'SHUTDOWN');
        assert(entries.includes(`#open ${clusterSessionId}${isSecured ? ' ada' : ''}`));
        assert(entries.includes(`#close ${clusterSessionId} ${CloseReason.SERVICE_ACTION}`));
      }
    });
  }

  for (const seed of [1, 2]) {
    it(`applies each committed message once when leaders are cut off under load, seed ${seed}`, () => {
      const { site, members, agreed, journalOf } = launch({ seed });
      site.world.setLinks({ loss: 0.03, latencyNs: 1_000_000 });
      let count = 0;
      const append = ({ id }: SimulatedMember, text: string) =>
        journalOf(id).log?.offer(encode(0, text.padEnd(5000)), 0, 5012);
      for (let round = 0; round < 4; round++) {
        const { leader } = site;
        for (let i = 0; i < 20; i++) {
          append(leader, `${count++}`);
          if (i === 19 - 2 * round) {
            leader.takeSnapshot();
          }
          site.pass(1);
        }
        const others = members.filter((member) => member !== leader);
        site.world.partition(
          [leader.host.name],
          others.map(({ host }) => host.name),
        );
        append(leader, 'uncommitted');
        site.until(() => others.some(({ isLeader }) => isLeader));
        site.world.heal();
        const { notes } = agreed();
        assert(notes.length > round && notes.every((note, i) => Number(note) > Number(notes[i - 1] ?? -1)), `${notes}`);
        assert(members.every(({ isRunning }) => isRunning));
      }
      site.restart(members[0]!);
      agreed();
    });
  }

  it('reaches a new member, a standby and a backup after the log is purged', () => {
    const { site, agreed, snapshot, startOn, journalOf } = launch({ options: { purgeLog: true } });
    const client = site.client();
    for (let i = 1; i <= 100; i++) {
      send(client, `${i}`.padEnd(7000));
      if (i % 30 === 0) {
        snapshot();
      }
    }
    const { notes } = agreed();
    assert.equal(notes.length, 100);
    site.until(() => !onHost(site.leader.host, ({ files }) => files.exists(`${ARCHIVE_DIRECTORY}/0-0.rec`)));

    const standby = new SimulatedStandby(site.world);
    standby.start(ADDRESSES, [new TextService(() => {})]);
    site.until(() => standby.errors.some(({ message }) => /the members have 0 services/.test(message)));
    standby.start(ADDRESSES, []);
    site.until(() => standby.position === site.leader.commitPosition);
    standby.kill();

    const { aeron } = client;
    const { platform } = aeron.context;
    const context = createAdminContext(
      platform,
      ADDRESSES.map((address) => `${address}:9003`),
    );
    const copying = copyFromCluster({ aeron, context }, '/backup', undefined);
    site.until(() => copying.next().done);
    const state = readState(platform, '/backup');
    assert(Math.abs(state.log.timeMs - platform.clock.epochTimeMs()) < 60_000);
    writeMember(platform, state, '');

    startOn(site.world.host('new', { addresses: ['10.0.0.4'] }), [...ADDRESSES, '10.0.0.4']);
    change(site, { type: 'addMember', memberId: 3, endpoints: endpointsOf('10.0.0.4') });
    site.settle();
    assert.deepEqual(journalOf(3).notes, notes);

    for (const [host, address] of [
      [standby.host, STANDBY_ADDRESS],
      [site.world.hosts.get('10.0.1.1')!, '10.0.1.1'],
    ] as const) {
      const member = startOn(host, [address]);
      site.until(() => member.isLeader);
      assert(journalOf(0).loadedCount > 0);
      assert.deepEqual(journalOf(0).notes, notes);
    }
  });

  it('that throws is reported, and its member continues', () => {
    const fail = () => assert.fail('a bug');
    const overrides = { doWork: fail, slowTickWork: fail, consensusWork: fail, onSessionOpened: fail, close: fail };
    const { site, agreed, awaitError } = launch({ memberCount: 1, overrides });
    const client = site.client();
    send(client, 'poison');
    send(client, 'after');
    const { log, notes } = agreed();
    assert.deepEqual(notes, ['after']);
    assert.throws(() => log!.offer(encode(1, '', 111), 0, 12), /schemaId is not 111/);
    site.leader.stop();
    awaitError(/onLogExtensionMessage of the extension failed: poisoned/);
    for (const name of Object.keys(overrides)) {
      awaitError(new RegExp(`${name} of the extension failed: a bug`));
    }
  });

  for (const [what, callback, throwers, isOneDown] of [
    ['on the leader', 'onLogExtensionMessage', [0], false],
    ['on the leader while a member is down', 'onSessionOpened', [0], true],
    ['on all but the leader', 'onLogExtensionMessage', [1, 2], false],
  ] as const) {
    it(`that throws ${what} makes only that member unhealthy, until it restarts`, () => {
      const failingIds = new Set<number>();
      function failOnce(this: Journal, ...parameters: unknown[]): void {
        assert(!failingIds.delete(this.control.memberId), 'a bug');
        Reflect.apply(Journal.prototype[callback], this, parameters);
      }
      const { site, members, agreed, snapshot } = launch({ overrides: { [callback]: failOnce } });
      const odd = site.leader;
      const after = (count: number) => members[(odd.id + count) % 3]!;
      if (isOneDown) {
        after(2).kill();
      }
      for (const count of throwers) {
        failingIds.add(after(count).id);
      }
      const client = site.client();
      send(client, 'one');
      site.pass(SECOND_NS / 100);
      assert(odd.takeSnapshot());
      site.until(() => after(1).isLeader || after(2).isLeader);
      snapshot();
      assert.deepEqual(snapshotsOn(odd.host), []);
      assert.match(unhealthyReasonOf(odd)!, /extension (threw|did not throw) at log position \d+.*restart this member/);
      assert.equal(unhealthyReasonOf(after(1)), undefined);
      send(client, 'two');
      site.settle();
      // In the last case, it replays the log with the same bug as the others.
      if (throwers.length > 1) {
        failingIds.add(odd.id);
      }
      for (const member of isOneDown ? [odd, after(2)] : [odd]) {
        site.restart(member);
      }
      assert.deepEqual(agreed().notes, throwers.length > 1 ? ['two'] : ['one', 'two']);
      assert.deepEqual(members.map(unhealthyReasonOf), [undefined, undefined, undefined]);
    });
  }

  it('that throws on all members leaves them healthy, also after a restart', () => {
    const { site, members, agreed, snapshot } = launch();
    const client = site.client();
    for (let i = 0; i < 300; i++) {
      send(client, 'poison');
      if (i === 100) {
        snapshot();
      }
    }
    site.restart(members[(site.leader.id + 1) % 3]!);
    agreed();
    site.pass(3 * SECOND_NS);
    assert.deepEqual(members.map(unhealthyReasonOf), [undefined, undefined, undefined]);
  });

  it('stops its member with an AgentTerminationError, or when it cannot start', () => {
    const overrides: ConsensusModuleExtension = {
      onLogExtensionMessage() {
        throw new AgentTerminationError('enough');
      },
    };
    const { site, members, awaitError } = launch({ memberCount: 1, overrides });
    send(site.client(), 'one');
    site.until(() => !members[0]!.isRunning);
    overrides.onStart = () => assert.fail('a bug');
    site.restart(members[0]!);
    awaitError(/failed to start: onStart of the extension failed: a bug/);
  });

  const failures: [RegExp, (snapshot: ExtensionPublication) => unknown][] = [
    [/onTakeSnapshot of the extension failed: a bug/, () => assert.fail('a bug')],
    [/returned a promise/, async () => {}],
    [/failed to take snapshot: .*100000/, (snapshot) => snapshot.offer(AtomicBuffer.allocate(100_000), 0, 100_000)],
  ];
  for (const [error, fail] of failures) {
    it(`gets no snapshot after ${error}`, () => {
      const onTakeSnapshot = (snapshot: ExtensionPublication) =>
        snapshot.offer(AtomicBuffer.ofString('half'), 0, 4) && fail(snapshot);
      const options = { snapshotChannel: 'aeron:ipc?term-length=64k' };
      const { site, agreed, snapshot, awaitError } = launch({ memberCount: 1, options, overrides: { onTakeSnapshot } });
      const client = site.client();
      send(client, 'one');
      snapshot();
      awaitError(error);
      send(client, 'two');
      snapshot();
      assert.deepEqual(snapshotsOn(site.leader.host), []);
      site.restart(site.leader);
      assert.deepEqual(agreed().notes, ['one', 'two']);
    });
  }

  it('never loads a damaged snapshot, and finds the intact one when the recording log is lost', () => {
    const { site, agreed, snapshot, awaitError } = launch({ memberCount: 1 });
    const client = site.client();
    for (const text of ['first', 'second']) {
      send(client, text);
      snapshot();
    }
    const { leader } = site;
    leader.stop();
    onHost(leader.host, ({ files }) => {
      const path = `${ARCHIVE_DIRECTORY}/2-0.rec`;
      const bytes = Buffer.from(files.readWhole(path));
      bytes.write('SECOND', bytes.indexOf('second'));
      files.writeWhole(path, bytes);
    });
    site.restart(leader);
    awaitError(/snapshot .* cannot be loaded/);
    leader.kill();
    onHost(leader.host, ({ files }) => files.remove(`${CLUSTER_DIRECTORY}/recording.log`));
    site.restart(leader);
    const { entries, loadedCount, notes } = agreed();
    assert.deepEqual([notes, entries[loadedCount - 1]], [['first', 'second'], 'first']);
  });

  for (const [missing, error] of [
    [['onLogExtensionMessage'], /schemaId=7001, but the extension has no onLogExtensionMessage/],
    [['onLogExtensionMessage', 'onTakeSnapshot'], /failed to start: .*lacks onStart or onTakeSnapshot/],
  ] as const) {
    it(`stops instead of losing state when restarted without ${missing.join(' and ')}`, () => {
      const overrides: ConsensusModuleExtension = {};
      const { site, agreed, snapshot, awaitError } = launch({ memberCount: 1, overrides });
      const client = site.client();
      send(client, 'one');
      snapshot();
      send(client, 'two');
      site.settle();
      const { leader } = site;
      for (const name of missing) {
        Reflect.set(overrides, name, undefined);
      }
      site.restart(leader);
      awaitError(error);
      site.until(() => !leader.isRunning);
      for (const name of missing) {
        delete overrides[name];
      }
      site.restart(leader);
      assert.deepEqual(agreed().notes, ['one', 'two']);
    });
  }

  it('cannot be replaced by a service', () => {
    const { site, snapshot, startOn, awaitError, journalOf } = launch({ memberCount: 1 });
    send(site.client(), 'one');
    snapshot();
    const { leader } = site;
    leader.stop();
    const wrong = startOn(leader.host, ['10.0.0.1'], [new TextService(() => {})]);
    awaitError(
      /failed to start: .*has the state of an extension; start this member with that consensusModuleExtension/,
    );
    wrong.kill();
    const right = startOn(leader.host, ['10.0.0.1']);
    site.until(() => right.isLeader);
    send(site.client(), 'two');
    site.pass(SECOND_NS);
    assert.deepEqual(journalOf(0).notes, ['one', 'two']);
  });

  it('continues after a restart when it was at the wrong position', (t) => {
    const { site, agreed, awaitError } = launch();
    const client = site.client();
    send(client, 'one');
    site.settle();
    const { leader } = site;
    const { leave } = ExtensionLog.prototype;
    const fault = t.mock.method(ExtensionLog.prototype, 'leave', function (this: ExtensionLog, position: number) {
      leave.call(this, position - 32);
    });
    leader.askForChange(1n, { type: 'handOver', memberId: (leader.id + 1) % 3 });
    awaitError(/the extension has applied the log up to position \d+ instead of \d+; restart this member/);
    fault.mock.restore();
    site.until(() => !leader.isRunning);
    site.restart(leader);
    site.settle();
    send(client, 'two');
    assert.deepEqual(agreed().notes, ['one', 'two']);
  });

  it('cannot be replaced by a service before its first snapshot', () => {
    const { site, startOn, awaitError, journalOf } = launch({ memberCount: 1 });
    send(site.client(), 'one');
    site.settle();
    const { leader } = site;
    leader.stop();
    const wrong = startOn(leader.host, ['10.0.0.1'], [new TextService(() => {})]);
    awaitError(/schemaId=7001, expected 111/);
    site.until(() => !wrong.isRunning);
    wrong.kill();
    const right = startOn(leader.host, ['10.0.0.1']);
    site.until(() => right.isLeader);
    site.pass(SECOND_NS);
    assert.deepEqual(journalOf(0).notes, ['one']);
  });

  it('cannot replace a service that has a snapshot, which serves again as advised', () => {
    const { site, startOn, awaitError } = launch({ memberCount: 1 });
    const { leader } = site;
    const lines: string[] = [];
    const serveAndAdd = () => {
      const member = startOn(leader.host, ['10.0.0.1'], [new TextService((line) => lines.push(line))]);
      site.until(() => member.isLeader);
      const { session } = site.client();
      site.until(() => session.offer(AtomicBuffer.ofString('add 1'), 0, 5) > 0);
      site.pass(SECOND_NS);
      session.close();
      site.pass(SECOND_NS);
      assert(member.takeSnapshot());
      site.pass(SECOND_NS);
      member.kill();
    };
    leader.wipe();
    serveAndAdd();
    const wrong = startOn(leader.host, ['10.0.0.1']);
    awaitError(/start this member with them, and without an extension/);
    site.until(() => !wrong.isRunning);
    wrong.kill();
    serveAndAdd();
    assert.match(lines.findLast((line) => line.startsWith('SNAPSHOT'))!, /sum=2/);
  });

  it('needs serviceCount 0, and the other way round', () => {
    const newService = () => new TextService(() => {});
    assert.throws(() => new Site({}), /serviceCount=0 needs a consensusModuleExtension/);
    assert.throws(
      () => new Site({ newService, consensusModule: { consensusModuleExtension: {} } }),
      /serviceCount=1 must be 0/,
    );
    assert.throws(
      () => new Site({ consensusModule: { extensionModule: 'sum.js' } }),
      /only loaded by 'aeron-ts\/launch'/,
    );
  });
});
