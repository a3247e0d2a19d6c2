import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { connect, defineService, serve, standby } from '../../src/kit/mod.ts';
import { CredentialFolder } from '../../src/operations/internal.ts';
import { ClusterAdmin, restore } from '../../src/operations/mod.ts';
import type { ReceiveBatch } from '../../src/platform/mod.ts';
import { NativeUdpSocket } from '../../src/platform/native/native-udp-socket.ts';
import { Lane, NONCE_OFFSET, PacketType, TYPE_OFFSET } from '../../src/protocol/security/packets.ts';
import { freeTcpPort } from '../kit/http/bank-processes.ts';
import { untilStatus } from '../kit/http/until-status.ts';
import { ledger } from '../kit/ledger.ts';
import { MemberProcesses } from '../kit/member-processes.ts';
import { Place } from '../robustness/place.ts';
import { MARKER } from './capture.ts';
import { credentialsSupplier } from './door.ts';
import { issue, MEMBER } from './keys.ts';

const module = new URL('../kit/ledger.js', import.meta.url);
const run = promisify(execFile);
const DEPOSIT = { account: 'ada', amount: 1n };

const cell = new Int32Array(new SharedArrayBuffer(4));

const diary = defineService({
  name: 'diary',
  state: () => ({}),
  commands: {
    write(_state, text: string, ctx) {
      ctx.publish('entries', text);
      Atomics.wait(cell, 0, 0, 500);
      return text;
    },
  },
});

function newSite(t: TestContext) {
  const place = new Place();
  t.after(() => place.clear());
  const dir = mkdtempSync(join(tmpdir(), 'aeron-security-'));
  place.undoWhateverHappens(() => rmSync(dir, { recursive: true, force: true }));
  return { place, dir, cluster: new MemberProcesses(place, 2, join(dir, 'data')) };
}

describe('Real members', () => {
  it('with credentials fail no call through a member change, a key rotation, a standby and a backup, and can be restored', async (t) => {
    const { place, dir, cluster } = newSite(t);
    const keys = new CredentialFolder(dir);
    keys.init();
    const [member, operator, client] = [keys.pathOf('member'), keys.pathOf('operator'), keys.pathOf('client')];
    const members = cluster.members.slice(0, 1);
    const port = await freeTcpPort();
    await assert.rejects(serve(ledger, { member: 0, members, dir, credentials: client }), /needs member\.key/);
    cluster.listed = 1;
    await cluster.start(0, 'member-main', { AERON_CREDENTIALS: member, AERON_MONITOR: `127.0.0.1:${port}` });
    await using bank = await connect<typeof ledger>({ members, credentials: client });
    let count = 0n;
    let isLoading = true;
    const load = (async () => {
      for (; isLoading; await setTimeout(50)) {
        assert.deepEqual(await bank.deposit(DEPOSIT), { balance: ++count });
      }
    })();
    load.catch(() => {});

    await cluster.start(1, 'member-main', { AERON_CREDENTIALS: member, JOIN: '1' });
    const tool = place.aeron(['members', members[0]!, 'add', '1', cluster.members[1]!, '--credentials', operator]);
    assert.equal(await tool.exit(120_000), 0, tool.output);

    const token = () => readFileSync(join(dir, 'metrics.token'), 'utf8').trim();
    const metrics = (bearer: string) => () =>
      fetch(`http://127.0.0.1:${port}/metrics`, { headers: { authorization: `Bearer ${bearer}` } });
    const oldToken = token();
    keys.create('gone');
    keys.rotate('member');
    const revoked = readFileSync(keys.pathOf('gone'), 'utf8');
    keys.revoke('gone');
    await untilStatus(200, metrics(token()));
    keys.retire('member');
    await untilStatus(401, metrics(oldToken));

    const refusals = Promise.all([
      assert.rejects(connect({ members, credentials: revoked }), {
        code: 'CREDENTIALS_REFUSED',
        message: /client:gone, which was revoked/,
      }),
      assert.rejects(new ClusterAdmin({ members, credentials: client }).status(), {
        code: 'CREDENTIALS_REFUSED',
        message: /need that of an operator/,
      }),
      assert.rejects(new ClusterAdmin({ members, credentials: revoked }).health(), { code: 'CREDENTIALS_REFUSED' }),
    ]);
    refusals.catch(() => {});
    {
      await using copy = await standby(ledger, {
        members: cluster.members,
        dir: join(dir, 'standby'),
        module,
        credentials: operator,
      });
      const before = count;
      assert((await copy.balance('ada')) >= before);
    }
    const saved = count;
    const backup = await new ClusterAdmin({ members: cluster.members, credentials: operator }).backup({
      to: join(dir, 'backups'),
    });
    await refusals;
    isLoading = false;
    await load;
    await bank.close();
    await Promise.all(cluster.processes.map((each) => each.kill('SIGKILL')));

    const to = join(dir, 'restored', 'ledger-0');
    await restore({ from: backup.directory, to, memberCount: 1 });
    for (const path of [backup.directory, to, join(dir, 'standby'), join(dir, 'data', 'ledger-0')]) {
      assert.equal(statSync(path).mode & 0o077, 0, path);
    }
    await using _restored = await serve(ledger, {
      member: 0,
      members,
      dir: join(dir, 'restored'),
      credentials: member,
      snapshotOnStop: false,
    });
    await using again = await connect<typeof ledger>({ members, credentials: client });
    assert((await again.balance('ada')) >= saved);
  });

  it('seal the heartbeats that another thread sends during a slow handler, and erase its input after the retention', async (t) => {
    const {
      dir,
      cluster: { members },
    } = newSite(t);
    const packets: Buffer[] = [];
    const { receive } = NativeUdpSocket.prototype;
    t.after(() => Object.assign(NativeUdpSocket.prototype, { receive }));
    // The members run in this thread, so this sees everything that they receive, before decryption.
    NativeUdpSocket.prototype.receive = function (batch: ReceiveBatch) {
      const count = receive.call(this, batch);
      const { memory, offsets, lengths } = batch;
      for (let i = 0; i < count; i++) {
        packets.push(Buffer.from(new Uint8Array(memory.arrayBuffer, memory.byteOffset + offsets![i]!, lengths[i])));
      }
      return count;
    };
    const options = {
      members,
      dir,
      credentials: JSON.stringify(MEMBER),
      retention: '8s',
      snapshotOnStop: false,
      node: { archive: { segmentFileLength: 4 * 1024 * 1024 } },
    } as const;
    await using _first = await serve(diary, { ...options, member: 0 });
    await using _second = await serve(diary, { ...options, member: 1 });
    await using client = await connect<typeof diary>({ members, credentials: JSON.stringify(issue('client:ada')) });
    // Several datagrams, which Linux delivers in one slot.
    await client.write(MARKER.padEnd(5000, MARKER));
    const data = () => packets.filter((packet) => packet.readInt32LE(TYPE_OFFSET) === PacketType.DATA);
    do {
      assert.equal(await client.write(MARKER, { idempotencyKey: `${packets.length}` }), MARKER);
    } while (data().filter((packet) => packet[NONCE_OFFSET] === Lane.STAND_IN).length < 10);
    // grep exits with 1 only if it has read every file without a match.
    while (
      await run('grep', ['-rq', MARKER, dir]).then(
        () => true,
        ({ code }) => code !== 1,
      )
    ) {
      await setTimeout(1000, undefined, { signal: t.signal });
    }
    const types: number[] = Object.values(PacketType);
    assert(packets.every((packet) => types.includes(packet.readInt32LE(TYPE_OFFSET)) && !packet.includes(MARKER)));
    const nonces = data().map((packet) => packet.toString('hex', 0, NONCE_OFFSET + 8));
    assert.equal(new Set(nonces).size, nonces.length);
  });

  it('load a custom authenticator from a module into their worker thread', async (t) => {
    const { dir, cluster } = newSite(t);
    const members = cluster.members.slice(0, 1);
    const authenticator = new URL('./door.js', import.meta.url);
    const node = { archive: { authenticatorModule: authenticator.href } };
    await using _member = await serve(ledger, { member: 0, members, dir, module, authenticator, node });
    await assert.rejects(connect({ members }), { code: 'AUTHENTICATION_REJECTED' });
    await using bank = await connect<typeof ledger>({ members, credentialsSupplier });
    await bank.deposit(DEPOSIT);
    await using copy = await standby(ledger, { members, dir: join(dir, 'standby'), module, credentialsSupplier });
    assert.equal(await copy.balance('ada'), 1n);
  });
});
