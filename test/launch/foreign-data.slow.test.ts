import assert from 'node:assert/strict';
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { ROOT } from '../../scripts/run.ts';
import { ClusterNode, connectCluster, type ServeMemberOptions, serveMember } from '../../src/mod.ts';
import { serve } from '../kit/bundled-serve.ts';
import { ledger } from '../kit/ledger.ts';
import { ownPorts } from '../ports.ts';
import { Place } from '../robustness/place.ts';
import { trade } from './forgetful-positions.ts';

const place = new Place();
const port = ownPorts();
const members = [`localhost:${port + 2}`];
const service = new URL('./dice-service.js', import.meta.url);
const STREAMS = { ingressStreamId: 301, egressStreamId: 302 };
/** As in Java's tutorial, the archive has the lowest port. */
const cluster = { clusterMembers: `0,${[2, 3, 4, 5, 1].map((i) => `localhost:${port + i}`)}`, ingressStreamId: 301 };
afterEach(() => place.clear());

async function ask(...messages: Array<string | Uint8Array>): Promise<string> {
  await using client = await connectCluster({ members, ...STREAMS });
  const replies = client.messages();
  let last = '';
  for (const message of messages) {
    await client.send(message);
    last = new TextDecoder().decode((await replies.next()).value!.data);
  }
  return last;
}

/** Leaves the layout of a Java member in `<parent>/node0`, and returns the parent. */
async function foreignData(serviceModule = service, messages: Array<string | Uint8Array> = ['sum', 'sum']) {
  const parent = place.makeDirectory(place.directory());
  const replicationChannel = 'aeron:udp?endpoint=localhost:0';
  await using _node = await ClusterNode.launch({
    driver: { aeronDirectoryName: place.directory(), termBufferSparseFile: true },
    archive: {
      archiveDir: `${parent}/node0/aeron-archive`,
      controlChannel: `aeron:udp?endpoint=localhost:${port + 1}`,
      replicationChannel,
    },
    consensusModule: {
      ...cluster,
      clusterDir: `${parent}/node0/consensus-module`,
      ingressChannel: 'aeron:udp',
      logChannel: 'aeron:udp?term-length=64k',
      replicationChannel,
    },
    services: [{ serviceModule }],
  });
  await ask(...messages);
  return parent;
}

/** Returns the number of messages that the member knows, and its log. */
async function countWith(dir: string, options: Partial<ServeMemberOptions> = {}) {
  const lines: string[] = [];
  const write = (_: unknown, line: string) => void lines.push(line);
  const logger = { info: write, warn: write, error: write };
  const node = { consensusModule: cluster };
  await using _member = await serveMember({ member: 0, members, dir, service, node, logger, ...options });
  return { count: Number(await ask('sum')), log: lines.join('\n') };
}

describe('serveMember, with the data of another launcher', () => {
  it('uses it in place, and purges no log until the marker is deleted', async () => {
    const dir = `${await foreignData()}/node0`;
    const first = await countWith(dir);
    assert.equal(first.count, 3);
    await assert.rejects(countWith(dir, { retention: '30d' }), /needs purgeLog/);
    rmSync(/delete (\S+) on each/.exec(first.log)![1]!);
    const last = await countWith(dir, { retention: '30d' });
    assert.equal(last.count, 4);
    assert.doesNotMatch(last.log, /Java/);
    assert(!existsSync(`${dir}/member-0`));
  });

  it('refuses to start empty beside it, and each advice works', async () => {
    const parent = await foreignData();
    await assert.rejects(countWith(parent), { code: 'CONFIGURATION', message: RegExp(`dir to '${parent}/node0'`) });
    await assert.rejects(countWith(`${parent}/node0/consensus-module`), /Pass the directory that contains it/);
    const others = { member: 1, members: [`localhost:${port + 50}`, ...members] };
    await assert.rejects(countWith(`${parent}/node0`, others), /belongs to member 0, and the option member is 1/);
    await assert.rejects(serve(ledger, { member: 0, members, dir: `${parent}/node0` }), /name it ledger-0/);
    mkdirSync(`${parent}/member-0`);
    assert.equal((await countWith(parent)).count, 1);
    assert.equal((await countWith(`${parent}/node0`)).count, 3);
    const node = { consensusModule: { ingressStreamId: 301 } };
    assert.match(
      (await countWith(`${parent}/node0`, { node })).log,
      /assumes that aeron.cluster.members of Java is '0,/,
    );
  });

  it('keeps the sessions when it restarts and leads again, as when it replaces the leader', async () => {
    const options = {
      member: 0,
      members,
      dir: `${await foreignData()}/node0`,
      service,
      node: { consensusModule: cluster },
    };
    const first = await serveMember(options);
    await using client = await connectCluster({ members, ...STREAMS, timeouts: 'upstream' });
    const led = new Promise((resolve) => client.on('newLeader', resolve));
    await first.close();
    await using _second = await serveMember(options);
    await Promise.race([led, client.closed]);
    await client.send('sum');
    assert.equal(new TextDecoder().decode((await client.messages().next()).value!.data), '3');
  });

  it('starts empty beside its own directory that an operator has moved aside', async () => {
    const dir = place.makeDirectory(place.directory());
    await countWith(dir);
    renameSync(`${dir}/member-0`, `${dir}/old`);
    assert.equal((await countWith(dir)).count, 1);
  });
});

describe('aeron verify-determinism --schema', () => {
  it('shows the fields of the first reply that a restored service gets wrong, although its state is in a module', async () => {
    const module = new URL('./forgetful-positions.js', import.meta.url);
    const dir = `${await foreignData(module, [trade(1n), trade(2n)])}/node0`;
    const schema = join(ROOT, 'samples/clustered-service/schema.xml');
    const tool = place.aeron(['verify-determinism', '--service', fileURLToPath(module), '--schema', schema, dir]);
    assert.equal(await tool.exit(), 1);
    assert.match(
      tool.output,
      /message: Trade \{ clientId: 1n, requestId: 2n, symbol: "ACME", quantity: 250n, side: "BUY" \}/,
    );
    assert.match(tool.output, /running: Position \{.* quantity: 500n \}\n.*restored: Position \{.* quantity: 250n \}/);
  });
});
