import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SECOND_NS } from '../../src/agrona/internal.ts';
import type { AnyService, Service } from '../../src/kit/definition/mod.ts';
import { KitService } from '../../src/kit/host/mod.ts';
import { connect, defineService, table, topic } from '../../src/kit/mod.ts';
import '../../src/kit/connection/open-client.ts';
import { retentionOf } from '../../src/launch/member/retention.ts';
import { ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY } from '../../src/simulation/member-components.ts';
import {
  SimulatedCluster,
  type SimulatedHost,
  SimulatedMediaDriver,
  SimulatedWorld,
} from '../../src/simulation/mod.ts';
import { IDLE_NS } from '../idle-time.ts';
import { onHost, SimulatedStandby } from '../simulation/suites/standby/simulated-standby.ts';

const SECONDS = 16;
const [ERIKA, OTHER] = ['erika@example.org', 'other@example.org'];

const accounts = table((row: { email: string; contact: string }) => row, {
  key: 'email',
  indexes: { byContact: 'contact' },
});

const users = defineService({
  name: 'users',
  state: () => ({ emails: new Set<string>(), accounts }),
  topics: { joined: topic<string>() },
  commands: {
    register(state, email: string, ctx) {
      state.emails.add(email);
      state.accounts.insert({ email, contact: email });
      ctx.publish('joined', email);
      return email;
    },
    erase: (state, email: string) => state.emails.delete(email) && state.accounts.delete(email) && email,
    ignore(_state, _text: string) {},
  },
  queries: { all: (state) => [...state.emails].map((email) => state.accounts.byContact.get(email)?.email) },
});

function has(host: SimulatedHost, text: string): boolean {
  return onHost(host, ({ files }) => {
    const search = (path: string): boolean =>
      files.stat(path)?.kind === 'directory'
        ? files.list(path).some((name) => search(`${path}/${name}`))
        : Buffer.from(files.readWhole(path)).includes(text);
    return search(ARCHIVE_DIRECTORY) || search(CLUSTER_DIRECTORY);
  });
}

/** Starts members and a standby, and gets an address into their log, snapshots, table, topic and results before it is deleted. */
async function afterDeletion(memberCount: number, standbyHasService: boolean) {
  const variablesOf = () => ({ AERON_TIMEOUTS: 'local-network' });
  const world = new SimulatedWorld({ seed: 1, cycleNs: 500_000, idleNs: IDLE_NS, variablesOf });
  const host = world.host('client', { addresses: ['10.0.1.1'] });
  const { aeronDirectoryName } = SimulatedMediaDriver.launch(host);
  const { platform } = host.process('program');
  const retention = retentionOf(`${SECONDS}s`, platform)!;
  const addresses = Array.from({ length: memberCount }, (_, id) => `10.0.0.${id + 1}`);
  const members = addresses.map((address) => `${address}:9002`);
  const definition: Service = users;
  const services: KitService[] = [];
  const errors: string[] = [];
  const cluster = SimulatedCluster.launch(world, {
    memberCount,
    fileSyncLevel: 1,
    consensusModule: {
      purgeLog: true,
      purgeUnlistedRecordings: true,
      purgeStorageSpaceThreshold: 0,
      ...retention.consensusModule,
    },
    newService(id) {
      services[id] = new KitService(definition as AnyService, members, undefined, {
        isReporting: true,
        verifies: true,
        ...retention.host,
      });
      return services[id];
    },
    onError: (_id, _component, error) => errors.push(String(error)),
  });
  const standby = new SimulatedStandby(world);
  const copy = new KitService(definition as AnyService, [], undefined, { verifies: true });
  standby.start(addresses, standbyHasService ? [copy] : [], { snapshotsKept: 2 });
  const until = async (condition: () => boolean) =>
    assert(await world.settleUntil(condition, 30 * SECOND_NS), `${condition} ${errors}`);
  const settled = async <T>(promise: Promise<T>) => {
    let isSettled = false;
    void Promise.allSettled([promise]).then(() => {
      isSettled = true;
    });
    await until(() => isSettled);
    return promise;
  };
  const pass = (seconds: number) => world.settleUntil(() => false, seconds * SECOND_NS);
  const open = (own = platform) =>
    settled(connect<typeof users>({ platform: own, aeronDirectoryName, members, maxMessageLength: 8192 }));
  const crashing = host.process('crashing');
  const client = await open(crashing.platform);
  for (let i = 0; i < 12; i++) {
    await settled(client.ignore('beyond the first term'.padEnd(6000)));
  }
  await settled(client.register(OTHER));
  await settled(client.register(ERIKA, { idempotencyKey: 'once' }));
  await settled(client.erase(ERIKA));
  crashing.kill();
  await pass(SECONDS / 4);
  const hosts = [...cluster.members.map((member) => member.host), standby.host];
  const holders = (text: string) => hosts.filter((each) => has(each, text)).map(({ name }) => name);
  assert.equal(holders(ERIKA).length, hosts.length);
  return { cluster, services, errors, holders, open, pass, settled, until };
}

describe('Retention', () => {
  it('erases deleted data from an idle member and its standby, and applies no call twice', async () => {
    const { errors, holders, open, pass, services, settled } = await afterDeletion(1, true);
    assert.equal(services[0]!.core.topics.page('joined', 0, 1000).messages.length, 2, 'nothing expires early');
    await pass(0.75 * SECONDS);
    assert.deepEqual([holders(ERIKA), holders(OTHER).length], [[], 2]);
    const client = await open();
    await assert.rejects(settled(client.register(ERIKA, { idempotencyKey: 'once' })), { code: 'RESULT_FORGOTTEN' });
    assert.deepEqual(await settled(client.all()), [OTHER]);
    const first = (after: number) => client.follow('joined', { after })[Symbol.asyncIterator]().next();
    await assert.rejects(settled(first(1)), { code: 'TOPIC_GAP' });
    const next = first(2);
    await settled(client.register('new'));
    assert.equal((await settled(next)).value, 'new');
    assert.deepEqual(
      errors.filter((text) => /retention|purge|snapshot/.test(text)),
      [],
    );
  });

  it('keeps the deadline through a failover, and erases a member that was down when it returns', async () => {
    const { cluster, holders, open, pass, services, settled, until } = await afterDeletion(3, false);
    const old = cluster.leader!;
    const restart = () => {
      old.kill();
      old.removeMarkFiles();
      cluster.start(old.id);
    };
    old.kill();
    await pass(0.75 * SECONDS);
    assert.deepEqual(holders(ERIKA), [old.host.name]);
    restart();
    await until(() => !old.isRunning);
    restart();
    assert.deepEqual(await settled((await open()).all()), [OTHER]);
    await pass(SECONDS / 2);
    assert.deepEqual([holders(ERIKA), holders(OTHER).length], [[], 4]);
    await until(() => new Set(services.map(({ replicated }) => replicated.join())).size === 1);
  });

  it('is read from the environment, and refuses a number of days without a unit', () => {
    const host = new SimulatedWorld({ seed: 1 }).host('a', { addresses: ['10.0.0.1'] });
    const { platform } = host.process('member', { variables: { AERON_RETENTION: '365d' } });
    assert.equal(retentionOf(undefined, platform)?.host.retentionMs, 365 * 86_400_000);
    assert.throws(() => retentionOf(30, platform), { code: 'INVALID_DURATION', message: /= 30 must be .* '30d'/ });
  });
});
