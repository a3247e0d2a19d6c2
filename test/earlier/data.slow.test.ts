import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import {
  AeronArchive,
  ArchivingMediaDriver,
  ClusterClient,
  ClusterNode,
  connectCluster,
  messages,
  send,
  serveMember,
} from 'aeron-ts';
import { ClusterAdmin, restore } from 'aeron-ts/admin';
import * as kit from 'aeron-ts/kit';
import { serve } from 'aeron-ts/kit';
import { CounterService } from '../../samples/counter/counter-service.ts';
import { ROOT } from '../../scripts/run.ts';
import { MemberDirectory, readTermMarks } from '../../src/cluster/files/mod.ts';
import type { AnyService } from '../../src/kit/definition/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { FakeS3 } from '../operations/store/fake-s3.ts';
import { freePort, ownPorts } from '../ports.ts';
import { until } from '../robustness/place.ts';
import { unpack } from './packed.ts';
import { EARLIER, STATES } from './states.ts';

const { bookOf, LASTING_KEYS } = (await import(join(EARLIER, 'store', 'book.mjs'))) as {
  bookOf(it: typeof kit, more?: object): AnyService;
  LASTING_KEYS: object;
};
const { seatsOf } = (await import(join(EARLIER, 'store', 'seats.mjs'))) as { seatsOf(it: typeof kit): AnyService };
const scratch = mkdtempSync(join(tmpdir(), 'aeron-earlier-'));
after(() => rmSync(scratch, { recursive: true, force: true }));

/** The data that a released state has stored, in a directory of their own, and what its clients were told. */
function stored(commit: string, name: string): { readonly dir: string; readonly answers: unknown } {
  const file = join(EARLIER, commit, 'data', name);
  const dir = mkdtempSync(join(scratch, `${name}-`));
  unpack(`${file}.gz`, dir);
  return { dir, answers: JSON.parse(readFileSync(`${file}.json`, 'utf8')) };
}

const commitsWith = (name: string) =>
  STATES.filter((commit) => existsSync(join(EARLIER, commit, 'data', `${name}.gz`)));

const text = (data: Uint8Array) => new TextDecoder().decode(data);

for (const commit of commitsWith('archive')) {
  describe(`An archive directory left by release ${commit}`, () => {
    it('can be replayed and extended', async () => {
      const { dir, answers } = stored(commit, 'archive');
      await using node = await ArchivingMediaDriver.launch(
        { aeronDirectoryName: join(dir, 'driver'), ipcTermBufferLength: 65_536 },
        {
          archiveDir: join(dir, 'archive'),
          controlChannel: `aeron:udp?endpoint=localhost:${freePort()}`,
          replicationChannel: 'aeron:udp?endpoint=localhost:0',
          segmentFileLength: 65_536,
        },
      );
      await using archive = await AeronArchive.connect({
        aeronDirectoryName: node.aeronDirectoryName!,
        controlRequestChannel: 'aeron:ipc',
        controlResponseChannel: 'aeron:ipc',
      });
      const replayed = async (recordingId: number, length: number) => {
        const texts: string[] = [];
        for await (const { data, position } of messages(
          await archive.replay(recordingId, 'aeron:ipc', 2000, { length }),
        )) {
          texts.push(text(data));
          if (position >= length) {
            break;
          }
        }
        return texts;
      };
      const expected = answers as Array<{ streamId: number; count: number; length: number }>;
      for (const [recordingId, { streamId, count, length }] of expected.entries()) {
        assert.deepEqual(
          await replayed(recordingId, length),
          Array.from({ length: count }, (_, index) => `${streamId}/${index}:${'x'.repeat(13 * index)}`),
        );
      }
      const publication = await archive.addRecordedExclusivePublication('aeron:ipc', 1003);
      await send(publication, 'and on');
      const next = await archive.awaitRecorded(publication);
      assert.deepEqual([next, await replayed(next, publication.position)], [expected.length, ['and on']]);
    });
  });
}

for (const commit of commitsWith('counter')) {
  describe(`A cluster member directory left by release ${commit}`, () => {
    it('is continued from its snapshot and its log', async () => {
      const { dir, answers } = stored(commit, 'counter');
      const endpoints = [2, 3, 4, 5, 1].map((offset) => `localhost:${ownPorts() + offset}`);
      const snapshotChannel = 'aeron:ipc?term-length=262144|alias=snapshot';
      await using node = await ClusterNode.launch({
        driver: { aeronDirectoryName: join(dir, 'driver') },
        archive: {
          archiveDir: join(dir, 'archive'),
          controlChannel: `aeron:udp?endpoint=${endpoints[4]}`,
          replicationChannel: 'aeron:udp?endpoint=localhost:0',
          segmentFileLength: 262_144,
        },
        consensusModule: {
          clusterDir: join(dir, 'cluster'),
          clusterMembers: `0,${endpoints.join(',')}`,
          ingressChannel: 'aeron:udp',
          logChannel: 'aeron:udp?term-length=262144',
          snapshotChannel,
          replicationChannel: 'aeron:udp?endpoint=localhost:0',
        },
        services: [{ clusteredService: new CounterService(), snapshotChannel }],
      });
      await using client = await ClusterClient.connect({
        aeronDirectoryName: node.aeronDirectoryName!,
        ingressChannel: 'aeron:udp',
        ingressEndpoints: `0=${endpoints[0]}`,
        egressChannel: 'aeron:udp?endpoint=localhost:0',
        messageTimeoutNs: 30e9,
      });
      assert.equal(answers, 'to: 3, be: 3, continued: 1');
      await client.send('to be continued');
      for await (const { data } of client.messages()) {
        assert.equal(text(data), 'to: 4, be: 4, continued: 2');
        break;
      }
    });
  });
}

for (const name of ['book', 'book-with-snapshot']) {
  for (const commit of commitsWith(name)) {
    describe(`A service of the kit left by release ${commit}${name === 'book' ? '' : ' after a snapshot'}`, () => {
      it('has the state that its clients were told, and continues', async () => {
        const { dir, answers } = stored(commit, name);
        const members = [`localhost:${ownPorts()}`];
        const options = { member: 0, members, dir, node: { driver: { aeronDirectoryName: join(dir, 'driver') } } };
        const book = bookOf(kit);
        for (const orders of [1, 2]) {
          const member = await serve(book as never, options);
          const client = (await kit.connect({ members })) as unknown as Record<
            string,
            (input?: unknown) => Promise<string>
          >;
          const before = await client['all']!();
          assert.equal(before, orders === 1 ? (answers as unknown[]).at(-1) : before);
          await client['set']!({ price: '99.5', size: orders });
          assert.match(await client['all']!(), new RegExp(`\\["99.5",${orders}\\]`));
          await (client as unknown as AsyncDisposable)[Symbol.asyncDispose]();
          await member.close();
        }
      });

      it('is upgraded while it runs, by a program that has both versions', async () => {
        const { dir, answers } = stored(commit, name);
        const members = [`localhost:${ownPorts()}`];
        const previous = bookOf(kit);
        const book = {
          ...previous,
          version: 2,
          previous,
          state: () => ({ ...(previous.state() as object), edition: '' }),
          queries: { ...previous.queries, edition: (state: { edition: string }) => state.edition },
          migrate: { 1: (state: object) => ({ ...state, edition: 'second' }) },
        };
        const node = { driver: { aeronDirectoryName: join(dir, 'driver') } };
        await using _member = await serve(book, { member: 0, members, dir, node });
        await using client = await kit.connect<kit.Service<unknown, object, Record<'all' | 'edition', () => string>>>({
          members,
        });
        await until('the switch', () => 'edition' in client);
        assert.deepEqual([await client.edition(), await client.all()], ['second', (answers as unknown[]).at(-1)]);
      });
    });
  }
}

for (const commit of commitsWith('cluster')) {
  describe(`A cluster of release ${commit} whose members have changed`, () => {
    async function expectState(dir: string, answers: unknown) {
      const members = [`localhost:${ownPorts()}`];
      const node = { driver: { aeronDirectoryName: join(dir, 'driver') } };
      await using _member = await serve(bookOf(kit, LASTING_KEYS), { member: 0, members, dir, node });
      await using client = await kit.connect<kit.Service<unknown, { take(): number }, { all(): string }>>({ members });
      const taken = await client.take(undefined, { idempotencyKey: 'first' });
      assert.deepEqual({ taken, all: await client.all() }, answers);
    }

    it('keeps its state and its idempotency keys', async () => {
      const { dir, answers } = stored(commit, 'cluster');
      await expectState(dir, answers);
    });

    for (const backup of ['backups', 'backup.tar.gz']) {
      it(`is restored from ${backup}`, async () => {
        const { dir, answers } = stored(commit, 'cluster');
        const words = ['restore', join(dir, backup), '--to', join(dir, 'restored', 'book-0')];
        execFileSync(process.execPath, [join(ROOT, 'build/dist/aeron.js'), ...words]);
        await expectState(join(dir, 'restored'), answers);
      });
    }
  });
}

for (const commit of commitsWith('releases')) {
  describe(`A secured cluster of release ${commit} with deployed code`, () => {
    type Order = { user: string; price: number; isPaid: boolean };
    type Shop = kit.Service<unknown, { buy(): Order }, { orders(): Order[] }>;
    const asEve = { user: { id: 'eve' } };

    for (const isRestored of [false, true]) {
      it(`keeps its credentials, releases, keys and effects${isRestored ? ' in a backup' : ''}`, async () => {
        const { dir, answers } = stored(commit, 'releases');
        const members = [`localhost:${ownPorts()}`];
        const as = (name: string) => ({ members, credentials: join(dir, 'credentials', `${name}.key`) });
        const data = isRestored ? join(dir, 'restored') : dir;
        if (isRestored) {
          await restore({ from: join(dir, 'backup.tar.gz'), to: join(data, 'shop-0') });
        } else {
          await assert.rejects(
            serve(join(dir, 'shop.release'), { members, member: 0, dir }),
            /last ran with credentials/,
          );
        }
        const node = { driver: { aeronDirectoryName: join(dir, 'driver') } };
        await using _member = await serve(join(dir, 'shop.release'), { ...as('member'), member: 0, dir: data, node });
        await using client = await kit.connect<Shop>(as('web'));
        for (const order of answers as Order[]) {
          assert.deepEqual(await client.buy(undefined, { user: { id: order.user }, idempotencyKey: 'first' }), order);
        }
        assert.deepEqual(await client.orders(undefined, asEve), answers);

        const admin = new ClusterAdmin(as('operator'));
        assert.equal((await client.buy(undefined, asEve)).price, 30);
        await admin.rollback();
        assert.equal((await client.buy(undefined, asEve)).price, 20);

        if (isRestored) {
          const words = ['effects', members[0]!, 'resume', '--credentials', as('operator').credentials];
          await promisify(execFile)(process.execPath, [join(ROOT, 'build/dist/aeron.js'), ...words]);
        }
        await using _worker = await kit.runEffects({ ...as('payments'), effects: { charge: () => 'paid' } });
        for await (const orders of kit.watch(client).orders(undefined, asEve)) {
          if (orders.every((order) => order.isPaid)) {
            break;
          }
        }
      });
    }
  });
}

for (const commit of commitsWith('tables')) {
  describe(`A cluster of release ${commit} with tables`, () => {
    type Depot = kit.Service<unknown, object, { all(): unknown }, unknown, { tags: kit.Topic<unknown> }>;

    for (const source of ['directory', 'backup', 'store']) {
      it(`replays its imports and calls by their old rules, from its ${source}`, async () => {
        const { dir, answers } = stored(commit, 'tables');
        const members = [`localhost:${ownPorts()}`];
        const as = (name: string) => ({ members, credentials: join(dir, 'credentials', `${name}.key`) });
        const data = source === 'directory' ? dir : join(dir, 'restored');
        if (source === 'backup') {
          await restore({ from: join(dir, 'backup.tar.gz'), to: join(data, 'depot-0') });
        } else if (source === 'store') {
          await using s3 = await FakeS3.start();
          for (const [key, base64] of JSON.parse(readFileSync(join(dir, 'objects.json'), 'utf8'))) {
            await fetch(`${s3.env['AWS_ENDPOINT_URL']}/backups/${key}`, {
              method: 'PUT',
              body: Buffer.from(base64, 'base64'),
            });
          }
          const words = ['restore', '--target', 'production', '--to', join(data, 'depot-0')];
          await promisify(execFile)(process.execPath, [join(ROOT, 'build/dist/aeron.js'), ...words], {
            cwd: dir,
            env: { ...process.env, ...s3.env },
          });
        }
        const node = { driver: { aeronDirectoryName: join(dir, 'driver') } };
        await using _member = await serve(join(dir, 'depot.release'), { ...as('member'), member: 0, dir: data, node });
        await using client = await kit.connect<Depot>(as('client'));
        const { changes, ...state } = answers as { changes?: unknown[] };
        assert.deepEqual(await client.all(), state);
        if (changes !== undefined) {
          const followed: unknown[] = [];
          for await (const change of client.follow('tags', { after: 0 })) {
            if (followed.push(change) === changes.length) {
              break;
            }
          }
          assert.deepEqual(followed, changes);
        }
      });
    }
  });
}

async function startBank(commit: string, name: string, edit: (source: string) => string) {
  const { dir, answers } = stored(commit, name);
  const members = [`localhost:${ownPorts()}`];
  const service = join(dir, 'bank.mjs');
  mkdirSync(join(dir, 'node_modules'));
  symlinkSync(ROOT, join(dir, 'node_modules/aeron-ts'), 'junction');
  writeFileSync(service, edit(readFileSync(service, 'utf8')));
  const node = { driver: { aeronDirectoryName: join(dir, 'driver') } };
  return { dir, answers, members, member: await serveMember({ member: 0, members, dir, service, node }) };
}

async function expectBalance(commit: string, name: string, addition = ''): Promise<void> {
  const { dir, answers, members, member } = await startBank(commit, name, (source) => source + addition);
  await using _member = member;
  const { dispatch, encode } = await import(pathToFileURL(join(dir, 'messages.mjs')).href);
  await using client = await connectCluster({ members });
  await client.send(encode('Deposit', { amount: 1 }));
  const { data } = (await client.messages()[Symbol.asyncIterator]().next()).value!;
  assert.deepEqual(dispatch(data, { Balance: (reply: object) => reply, otherwise: assert.fail }), {
    balance: (answers as { balance: number }[]).at(-1)!.balance + 1,
    note: 'booked',
  });
}

for (const commit of commitsWith('results')) {
  describe(`A member of serveMember with the recorded results of release ${commit}`, () => {
    it('has the confirmed balance with the same code', () => expectBalance(commit, 'results'));

    // Only changed code must match every record.
    it('has the confirmed balance with changed code that gives the same results', () =>
      expectBalance(commit, 'results', '// edited\n'));

    it('refuses code that gives other results', async () => {
      await assert.rejects(async () => {
        const edit = (source: string) => source.replace('balance += amount', 'balance -= amount');
        await (await startBank(commit, 'results', edit)).member.closed;
      }, /ANSWERS_CHANGED.*onSessionMessage at log position \d+ .* gives other replies/s);
    });
  });
}

describe('A log with the SBE rules of 0.4.0 gives the confirmed balance', () => {
  it('as ab2abc82 left it', () => expectBalance('ab2abc82', 'unrecorded-results'));
  it('after e501a48d has continued it', () => expectBalance('e501a48d', 'results-upgraded'));
  it('if its generated code states them', () => expectBalance('e501a48d', 'results-stated'));
});

// A migration takes a snapshot, which must be invalidated for the entries before it to be replayed.
for (const [name, what, invalidatedCount] of [
  ['plans', 'a snapshot after a row step', 0],
  ['plans', 'changed tables, upserts, long rows and the array of scan().take()', 2],
  ['tolerated', 'calls that a low strictness has tolerated', 0],
  ['rules', 'release rules 1, 2 and 3', 0],
  ['math', 'dates and Math that Node.js 20 has computed in New York', 0],
  ['mistakes', 'the wrong results of format 9', 1],
] as const) {
  for (const commit of commitsWith(name)) {
    it(`A log of release ${commit} with ${what} gives the same state, also in a new snapshot`, async () => {
      const { dir, answers } = stored(commit, name);
      const members = [`localhost:${ownPorts()}`];
      const as = (key: string) => ({ members, credentials: join(dir, 'credentials', `${key}.key`) });
      const node = { driver: { aeronDirectoryName: join(dir, 'driver') } };
      for (let i = 0; i < invalidatedCount; i++) {
        const words = ['cluster-tool', join(dir, 'stored-0/cluster'), 'invalidate-latest-snapshot'];
        execFileSync(process.execPath, [join(ROOT, 'build/dist/aeron.js'), ...words]);
      }
      for (const source of ['the log', 'the snapshot']) {
        await using _member = await serve(join(dir, 'service.release'), { ...as('member'), member: 0, dir, node });
        await using client = await kit.connect<kit.Service<unknown, object, { all(): unknown }>>(as('client'));
        assert.deepEqual(await client.all(), answers);
        if (source === 'the log') {
          await new ClusterAdmin(as('operator')).snapshot();
        }
      }
    });
  }
}

for (const commit of commitsWith('seats')) {
  describe(`A member of release ${commit} whose service has met limits`, () => {
    const marksIn = (dir: string) =>
      readTermMarks(new MemberDirectory(nativePlatform().files, join(dir, 'seats-0')), undefined, undefined);

    it('takes over its directory, replays its timers and look-ups as they ran, and continues its term marks', async () => {
      const { dir, answers } = stored(commit, 'seats');
      const members = [`localhost:${ownPorts()}`];
      const marks = marksIn(dir);
      const [owner, memberId] = ['owner.json', 'cluster/member-id'].map((name) => join(dir, 'seats-0', name));
      const killedOwner = readFileSync(owner!, 'utf8');
      const node = { driver: { aeronDirectoryName: join(dir, 'driver') } };
      await using _member = await serve(seatsOf(kit), { member: 0, members, dir, node });
      assert.notEqual(readFileSync(owner!, 'utf8'), killedOwner);
      assert.equal(readFileSync(memberId!, 'utf8'), '0');
      await using client = await kit.connect<kit.Service<unknown, object, { all(): unknown }>>({ members });
      assert.deepEqual(await client.all(), answers);
      await until('the mark of the new term', () => marksIn(dir).length > marks.length);
      assert.deepEqual(marksIn(dir).slice(0, 2), marks);
    });
  });
}
