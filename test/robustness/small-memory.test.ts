import assert from 'node:assert/strict';
import { once } from 'node:events';
import { rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, it, type TestContext } from 'node:test';
import { CounterService } from '../../samples/counter/counter-service.ts';
import { AtomicBuffer, ErrorLogReader } from '../../src/agrona/internal.ts';
import { messages, Publication, send } from '../../src/client/mod.ts';
import { ClusterClient } from '../../src/cluster/client/mod.ts';
import type { GivenDriverOptions } from '../../src/driver/mod.ts';
import { ClusterNode } from '../../src/launch/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { CncFile } from '../../src/protocol/internal.ts';
import { freePort } from '../ports.ts';
import { Place, rejection, until } from './place.ts';

const MIB = 1024 * 1024;
/** The size of /dev/shm in a container, by default. */
const CONTAINER_LENGTH = 64 * MIB;

function errorsOf(aeronDirectoryName: string): string[] {
  const cncFile = CncFile.tryMap(nativePlatform(), aeronDirectoryName);
  assert.ok(cncFile instanceof CncFile);
  const errors: string[] = [];
  ErrorLogReader.read(cncFile.errorLogBuffer, (count, _first, _last, error) => errors.push(`${count}x ${error}`));
  cncFile.close();
  return errors;
}

describe('A container with 64 MB of shared memory', () => {
  const place = new Place();
  after(() => place.clear());

  function memory(test: TestContext): string | undefined {
    const mountPoint = place.mountTmpfs(CONTAINER_LENGTH);
    if (mountPoint === undefined) {
      test.skip('only root can mount a small tmpfs; the simulated disk is small in test/driver/log-factory');
    }
    return mountPoint;
  }

  const newMember = () => ({
    home: place.makeDirectory(join(place.directory(), 'home')),
    endpoints: Array.from({ length: 5 }, () => `localhost:${freePort()}`),
  });

  /** Launches a cluster of one member, with default options except for the given ones. */
  async function launch(
    mountPoint: string,
    driver: GivenDriverOptions = {},
    logChannel?: string,
    { home, endpoints } = newMember(),
  ) {
    const printed: string[] = [];
    const node = await ClusterNode.launch(
      {
        driver: { aeronDirectoryName: join(mountPoint, 'aeron'), ...driver },
        archive: {
          archiveDir: join(home, 'archive'),
          segmentFileLength: '16m',
          controlChannel: `aeron:udp?endpoint=${endpoints[4]}`,
          replicationChannel: 'aeron:udp?endpoint=localhost:0',
        },
        consensusModule: {
          clusterDir: join(home, 'cluster'),
          clusterMembers: `0,${endpoints.join(',')}`,
          ingressChannel: 'aeron:udp',
          replicationChannel: 'aeron:udp?endpoint=localhost:0',
          ...(logChannel === undefined ? {} : { logChannel }),
        },
        services: [{ clusteredService: new CounterService() }],
      },
      { logger: (text) => printed.push(text), errorHandler: (_component, text) => printed.push(text) },
    );
    place.onClear(() => node.close().catch(() => {}));
    return { node, printed, ingressEndpoints: `0=${endpoints[0]}` };
  }

  async function answers(aeronDirectoryName: string, ingressEndpoints: string): Promise<void> {
    await using client = await ClusterClient.connect({
      aeronDirectoryName,
      ingressChannel: 'aeron:udp',
      ingressEndpoints,
      egressChannel: 'aeron:udp?endpoint=localhost:0',
      messageTimeoutNs: '120s',
    });
    await client.send('hello');
    const { value } = await client.messages({ signal: AbortSignal.timeout(120_000) }).next();
    assert.equal(new TextDecoder().decode(value!.data), 'hello: 1');
  }

  it('is sufficient for a cluster member and a client with its own driver, which warn that it may get full', async (t) => {
    const mountPoint = memory(t);
    if (mountPoint === undefined) {
      return;
    }
    const { printed, ingressEndpoints } = await launch(mountPoint);
    const { aeronDirectoryName } = await place.driver({ aeronDirectoryName: join(mountPoint, 'client') });
    await answers(aeronDirectoryName, ingressEndpoints);
    const warnings = printed.filter((text) => text.startsWith('WARN'));
    assert.equal(warnings.length, 1, printed.join('\n'));
    assert.match(warnings[0]!, /logs can grow to \d{9} bytes, and have \d{8}: .*term-length=.*--shm-size/);
  });

  it('is always sufficient with the term lengths of docs/operate/containers.md', async (t) => {
    const mountPoint = memory(t);
    if (mountPoint === undefined) {
      return;
    }
    const terms = { publicationTermBufferLength: '1m', ipcTermBufferLength: '1m', termBufferSparseFile: false };
    const { node, printed, ingressEndpoints } = await launch(mountPoint, terms, 'aeron:udp?term-length=4m');
    await answers(node.aeronDirectoryName!, ingressEndpoints);
    assert.deepEqual(
      printed.filter((text) => text.startsWith('WARN')),
      [],
    );
  });

  it('does not end a client with preTouchMappedMemory, which warns that the option has no effect', async (t) => {
    const mountPoint = memory(t);
    if (mountPoint === undefined) {
      return;
    }
    const directory = join(mountPoint, 'aeron');
    await place.driver({ aeronDirectoryName: directory, publicationTermBufferLength: '16m' });
    const warning = once(process, 'warning');
    const { aeron } = await place.client(directory, { preTouchMappedMemory: true });
    const channel = `aeron:udp?endpoint=localhost:${freePort()}`;
    const received = messages(await aeron.addSubscription(channel, 1), { signal: AbortSignal.timeout(60_000) }).next();
    await send(await aeron.addPublication(channel, 1), 'hello');
    assert.equal(new TextDecoder().decode((await received).value!.data), 'hello');
    assert.match(String(await warning), /cannot reserve \d+ bytes .* preTouchMappedMemory has no effect from now on/);
  });

  it('refuses a member that allocates all log buffers at once, with advice', async (t) => {
    const mountPoint = memory(t);
    if (mountPoint === undefined) {
      return;
    }
    const member = newMember();
    const { node, printed } = await launch(mountPoint, { termBufferSparseFile: false }, undefined, member);
    const { message } = await rejection(node.ended);
    assert.match(message, /no space for the log .*length=201330688 .*aeron\.term\.buffer\.sparse\.file.*--shm-size/s);
    assert.equal(printed.filter((text) => text.includes('no space for the log')).length, 1);

    await node.close().catch(() => {});
    const sparse = await launch(mountPoint, { termBufferSparseFile: true }, undefined, member);
    await answers(sparse.node.aeronDirectoryName!, sparse.ingressEndpoints);
  });

  it('makes publishers wait when it is full, with one warning, and lets them continue when there is space', async (t) => {
    const mountPoint = memory(t);
    if (mountPoint === undefined) {
      return;
    }
    const { aeronDirectoryName } = await place.driver({
      aeronDirectoryName: join(mountPoint, 'aeron'),
      ipcTermBufferLength: '16m',
    });
    const { aeron } = await place.client(aeronDirectoryName);
    const subscription = await aeron.addSubscription('aeron:ipc', 1001);
    const publication = await aeron.addExclusivePublication('aeron:ipc', 1001);
    await aeron.addPublication('aeron:ipc', 1002);
    const filler = join(mountPoint, 'filler');
    const { bavail, bsize } = statfsSync(mountPoint);
    writeFileSync(filler, Buffer.alloc(bavail * bsize - 16 * MIB));

    const message = AtomicBuffer.allocate(64 * 1024);
    let received = 0;
    const poll = () => subscription.poll(() => received++, 100);
    const complaints = () => errorsOf(aeronDirectoryName).filter((text) => text.includes('no space is left for logs'));
    let lastTaken = Date.now();
    const publishUntil = async (isEnough: () => boolean) => {
      while (!isEnough()) {
        const position = publication.offer(message);
        lastTaken = position > 0 ? Date.now() : lastTaken;
        if (position < 0) {
          assert.ok(position === Publication.BACK_PRESSURED || position === Publication.ADMIN_ACTION);
          await new Promise((resolve) => setImmediate(resolve));
        }
        poll();
      }
    };
    const isRoundTheLog = () => publication.position >= 64 * MIB;
    const isFull = () => Date.now() - lastTaken > 1500 && complaints().length > 0;
    await publishUntil(() => isFull() || isRoundTheLog());
    const full = publication.position;
    assert.ok(full > 4 * MIB && full < 24 * MIB, `${full}`);

    const rest = join(mountPoint, 'rest');
    assert.throws(() => writeFileSync(rest, Buffer.alloc(MIB)), { code: 'ENOSPC' });
    const late = await aeron.addSubscription('aeron:ipc', 1002);
    await until('a stream that began before has a reader', () => late.imageCount === 1);
    assert.equal(
      late.poll(() => {}, 1),
      0,
    );
    rmSync(rest);

    rmSync(filler);
    await publishUntil(isRoundTheLog);
    await until('all is read', () => poll() === 0 && subscription.imageAtIndex(0)?.position === publication.position);
    const said = complaints();
    assert.equal(said.length, 1, said.join('\n'));
    assert.match(said[0]!, /^1x AeronEvent \[STORAGE_SPACE\]: WARN - .*publishers wait; .*--shm-size/);
  });
});
