import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { KIB } from '../../../src/agrona/internal.ts';
import type { Image } from '../../../src/client/mod.ts';
import type { Cluster } from '../../../src/cluster/mod.ts';
import { hashOfDefinition } from '../../../src/kit/code/definition/definition-hash.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { KitService } from '../../../src/kit/host/mod.ts';
import { defineService, watch } from '../../../src/kit/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';
import { SimulatedService } from '../simulated-service.ts';
import { library, MIB } from './library.ts';
import { assertBytes, simulatedLibrary } from './simulated-library.ts';

type Library = typeof library;

describe('The result of a query', () => {
  it('may have 16 MiB, and that of a command 120 KiB', () => {
    const mock = mockCluster(library);
    assertBytes(mock.bytes(16 * MIB), 0, 16 * MIB);
    assert.throws(() => mock.bytes(17 * MIB), {
      code: 'RESULT_TOO_LONG',
      message: /has 17825799 bytes, and the limit of a query without limits.maxResultLength is 16778240; return less/,
    });
    assert.throws(() => mock.copy(121 * KIB), { code: 'RESULT_TOO_LONG', message: /maxResultLength is 122880/ });
  });

  for (const maxResultLength of [1000, 120 * KIB, 20 * MIB]) {
    it(`has an explicit limit of ${maxResultLength} bytes`, () => {
      const mock = mockCluster(defineService({ ...library, limits: { maxResultLength } }));
      assert.equal(mock.bytes(maxResultLength - 10).length, maxResultLength - 10);
      assert.throws(() => mock.bytes(maxResultLength), { message: RegExp(`maxResultLength is ${maxResultLength};`) });
    });
  }

  it('keeps its default with other limits and in a derived service, whose hash is that of earlier versions', () => {
    for (const service of [defineService({ ...library }), defineService({ ...library, limits: { maxTimers: 5 } })]) {
      assert.equal(mockCluster(service).bytes(MIB).length, MIB);
    }
    const explicit = defineService({ ...library, limits: { maxResultLength: 120 * KIB } });
    assert.equal(hashOfDefinition(library as AnyService), hashOfDefinition(explicit as AnyService));
  });

  for (const isSlow of [false, true]) {
    it(`arrives whole around the ends of messages and pieces, from ${isSlow ? 'a copy' : 'the member'}`, async () => {
      const site = simulatedLibrary({ isSlow });
      const client = await site.connect<Library>();
      const lengths = [7680, 2 * 7680, 8192].flatMap((end) => Array.from({ length: 12 }, (_, less) => end + 2 - less));
      const results = await site.settled(Promise.all(lengths.map((length) => client.bytes(length))));
      for (const [index, length] of lengths.entries()) {
        assertBytes(results[index]!, 0, length);
      }
    });
  }

  it('does not hold up later commands, queries and shorter results of its client', async () => {
    const site = simulatedLibrary();
    const client = await site.connect<Library>();
    const startNs = site.world.now;
    const timeOf = (call: Promise<unknown>) => call.then(() => site.world.now - startNs);
    const long = client.bytes(4 * MIB);
    const others = [client.revise(), client.edition(), client.bytes(20_000)];
    const [longNs, ...otherNs] = await site.settled(Promise.all([long, ...others].map(timeOf)));
    assertBytes(await long, 0, 4 * MIB);
    assert.deepEqual([await others[0], await others[1]], [1, 1]);
    assert(Math.max(...otherNs) < longNs! / 10, `${otherNs} ns beside ${longNs} ns`);
  });

  it('is computed once, although its client repeats the query during a slow transfer', async () => {
    let runs = 0;
    const queries = { ...library.queries, counted: () => `${++runs}`.repeat(MIB) };
    const service = defineService({ ...library, queries });
    const site = simulatedLibrary({ service });
    const client = await site.connect<typeof service>({}, { timeouts: 'upstream' });
    site.world.setLinks({ latencyNs: 100e6, loss: 0 });
    const startNs = site.world.now;
    const [text] = await site.settled(Promise.all([client.counted(), client.edition()]));
    assert(site.world.now - startNs > 6e9, 'the client repeats an open query every 5 s');
    assert.deepEqual([runs, text.length], [1, MIB]);
  });

  it('comes from a copy after it has had 8 MiB, however fast that was', async () => {
    let copies = 0;
    const site = simulatedLibrary({ onCopy: () => copies++ });
    const client = await site.connect<Library>();
    for (const mebibytes of [7, 8]) {
      await assert.rejects(site.settled(client.bytes(mebibytes * MIB, { deadline: 10 })), { code: 'CALL_TIMEOUT' });
      assert.equal((await site.settled(client.bytes(1))).length, 1);
      assert.equal(copies, mebibytes - 7);
    }
  });

  it('arrives while another client overloads the cluster', async () => {
    const work = (): void => site.world.compute(10e6);
    const service = defineService({ ...library, commands: { ...library.commands, work } });
    const site: SimulatedService = simulatedLibrary({ service });
    const [reader, other] = [await site.connect<typeof service>(), await site.connect<typeof service>()];
    let answered = 0;
    for (let i = 0; i < 3000; i++) {
      void other.work().then(() => answered++);
    }
    await site.until('the queue is full', () => answered > 100);
    assertBytes(await site.settled(reader.bytes(200 * KIB)), 0, 200 * KIB);
    assert(answered < 1000, `${answered} of 3000 commands came first`);
  });

  it('is fetched through the log if the consensus module logs all reads, as that of Java does', async () => {
    const hosts: KitService[] = [];
    class LoggingHost extends KitService {
      override onStart(cluster: Cluster, snapshot: Image | undefined): void {
        super.onStart(cluster, snapshot);
        Reflect.get(cluster, 'reads').accept = () => {};
        hosts.push(this);
      }
    }
    const errors: unknown[] = [];
    const site = new SimulatedService(library, {
      seed: 1,
      Host: LoggingHost,
      onError: (_, error) => errors.push(error),
    });
    const client = await site.connect<Library>();
    const start = site.cluster.leader!.recordedLogPosition!;
    const [bytes] = await site.settled(Promise.all([client.bytes(MIB), client.revise()]));
    assertBytes(bytes, 0, MIB);
    const logged = site.cluster.leader!.recordedLogPosition! - start;
    assert(logged > 4 * KIB && logged < 32 * KIB, `the log has the requests and no piece: ${logged} bytes`);
    await site.world.settleUntil(() => false, 2e9);
    assert.equal(new Set(hosts.map(({ replicated }) => replicated.join())).size, 1);
    assert.deepEqual(errors, []);
  });

  it('reaches a live query after each change', async () => {
    const site = simulatedLibrary();
    const client = await site.connect<Library>();
    const values = watch(client).bytes(200 * KIB);
    for (let edition = 0; edition < 3; edition++) {
      assertBytes((await site.settled(values.next())).value, edition, 200 * KIB);
      await site.settled(client.revise());
    }
  });
});
