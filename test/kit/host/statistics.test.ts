import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { serviceReportPath } from '../../../src/cluster/protocol/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { clientNameIn, roughLength, withClientName } from '../../../src/kit/encoding/mod.ts';
import { ClientStatistics } from '../../../src/kit/host/client-statistics.ts';
import { HandlerStatistics } from '../../../src/kit/host/handler-statistics.ts';
import { KitService, rejectionOf } from '../../../src/kit/host/mod.ts';
import { sampledLength } from '../../../src/kit/host/sampled-length.ts';
import { defineService } from '../../../src/kit/mod.ts';
import { Observer, type ServiceReport } from '../../../src/observe/mod.ts';
import { shop } from '../shop.ts';
import { SimulatedService } from '../simulated-service.ts';

const faultyShop = defineService({
  ...shop,
  commands: {
    ...shop.commands,
    fail() {
      throw new Error('a fault');
    },
    leak: () => () => {},
  },
});

class ReportingService extends KitService {
  constructor(service: AnyService, ingressEndpoints: readonly string[] = []) {
    super(service, ingressEndpoints, undefined, true);
  }
}

/** A service whose queries all take too long, and whose copy rejects them after 70 ms. */
class SlowService extends KitService {
  constructor(service: AnyService, ingressEndpoints: readonly string[] = []) {
    let asked = 0;
    const answer = { kind: 'answer', answer: rejectionOf('CLOSED', undefined), elapsedMs: 70, errors: [] } as const;
    const copy = {
      position: 0,
      ask: () => asked++,
      take: () => (asked > 0 && asked-- ? answer : undefined),
      close() {},
    };
    const heap = { share: 0, collect() {} };
    super(
      service,
      ingressEndpoints,
      { runWithin: () => false, openCopy: () => copy, hasRoomForCopy: false, heap },
      true,
    );
  }
}

function launch(Host: typeof KitService = ReportingService) {
  const simulated = new SimulatedService(faultyShop, { seed: 3, Host });
  const observe = () => {
    const { platform } = simulated.cluster.leader!.host.process('observer');
    const { members } = new Observer(platform, { directories: ['/', '/dev/shm'] }).observe();
    return { platform, report: members[0]!.services[0]!.report };
  };
  const nextReport = async (): Promise<ServiceReport> => {
    await simulated.world.settleUntil(() => false, 1_100_000_000);
    return observe().report!;
  };
  return { simulated, observe, nextReport };
}

describe('the report of a service', () => {
  it('counts calls, rejections, failures, timers, messages and clients, and keeps their names after a change of leader', async () => {
    const { simulated, nextReport } = launch();
    const tickets = await simulated.connect<typeof faultyShop>({ name: 'Kasse 1 | süd=\x1b[31m' });
    await simulated.connect();
    const hold = (seat: string) => tickets.hold({ seat, customer: 'ada' });
    await simulated.settled(
      Promise.allSettled([hold('A1'), hold('A2'), hold('A1'), tickets.isFree('A3'), tickets.fail(), tickets.leak()]),
    );
    const report = await nextReport();
    assert.deepEqual([report.name, report.version, report.memberCount, report.timers], ['shop', 1, 3, 2]);
    assert.deepEqual(
      report.handlers.map(({ name, count, rejections }) => [name, count, ...rejections.map(({ code }) => code)]),
      [
        ['hold', 3, 'TAKEN'],
        ['pay', 0],
        ['fail', 1, 'HANDLER_FAILED'],
        ['leak', 1, 'NOT_PLAIN_DATA'],
        ['isFree', 1],
        ['expire', 0],
      ],
    );
    assert(report.handlers[0]!.perSecond > 0 && report.handlers[0]!.p99Ns !== undefined);
    assert.deepEqual(
      report.topics.map(({ name, count }) => [name, count]),
      [['changes', 2]],
    );
    const names = ['Kasse 1 | süd=\\x1b[31m', 'node on client-2'];
    assert.deepEqual(
      report.clients.map(({ name }) => name),
      names,
    );
    assert(report.clients[0]!.count >= 6);

    simulated.cluster.leader!.kill();
    await simulated.settled(hold('A3'));
    assert.deepEqual(
      (await nextReport()).clients.map(({ name }) => name),
      names,
    );
    await simulated.settled(tickets.close());
    assert.deepEqual(
      (await nextReport()).clients.map(({ name }) => name),
      names.slice(1),
    );
    assert.deepEqual(simulated.differences, []);
  });

  it('has the queries that the copy of the service has answered', async () => {
    const { simulated, nextReport } = launch(SlowService);
    const tickets = await simulated.connect<typeof faultyShop>();
    await assert.rejects(simulated.settled(tickets.isFree('A1')), { code: 'CLOSED' });
    const { count, p99Ns, rejections } = (await nextReport()).handlers.find(({ name }) => name === 'isFree')!;
    assert.deepEqual([count, p99Ns, rejections[0]?.code], [1, 70e6, 'CLOSED']);
  });

  it('is left out of an observation when its file is damaged, or of another process', async () => {
    const { simulated, observe, nextReport } = launch();
    await simulated.until('a leader', () => simulated.cluster.leader !== undefined);
    const report = await nextReport();
    const observed = (text: string) => {
      observe().platform.files.writeWhole(serviceReportPath('/dev/shm/aeron', 0, 0), new TextEncoder().encode(text));
      return observe().report;
    };
    assert.equal(observed(JSON.stringify({ ...report, name: 'other' }))?.name, 'other');
    for (const change of [{ pid: -5 }, { handlers: [null] }, { topics: 'many' }, { timers: '1' }]) {
      assert.equal(observed(JSON.stringify({ ...report, ...change })), undefined);
    }
    assert.equal(observed('{"pid":'), undefined);
  });

  it('has a limit on the codes of a handler, and on the names of clients', () => {
    const handler = new HandlerStatistics('command', 'hold');
    const clients = new ClientStatistics();
    for (let id = 0; id < 1000; id++) {
      handler.addRejection(`${id}`.padEnd(5000, 'x'));
      clients.open({ id, responseChannel: withClientName('aeron:udp?a=b', `client ${id}`) });
    }
    const { rejections } = handler.report(0);
    assert.deepEqual([rejections.length, rejections[0]!.code.length], [21, 100]);
    assert.deepEqual(rejections.at(-1), { code: '(others)', count: 980, perSecond: 0 });
    assert.deepEqual(clients.report(0).slice(100), [{ name: '(others)', connections: 900, count: 0, perSecond: 0 }]);
  });

  it('has the percentiles and the rate of a busy handler, of whose runs few are timed', () => {
    const handler = new HandlerStatistics('command', 'hold');
    let timed = 0;
    const second = (number: number) => {
      for (let run = 0; run < 100_000; run++) {
        handler.runs.count++;
        if (--handler.untilTimed <= 0) {
          timed++;
          handler.addTime(run % 10 === 0 ? 900 : 100);
        }
      }
      return handler.report(number * 1e9);
    };
    const { p50Ns, p99Ns, perSecond } = [1, 2, 3, 4, 5, 6, 7].map(second).at(-1)!;
    assert.deepEqual({ p50Ns, p99Ns, perSecond }, { p50Ns: 100, p99Ns: 900, perSecond: 100_000 });
    assert(timed < 2000, `${timed} runs were timed`);
  });

  it('estimates the length of a large state from a few entries', () => {
    let reads = 0;
    const row = (id: number) => ({
      get tags() {
        reads++;
        return ['a', 'b', id];
      },
    });
    const state = { next: 1, rows: new Map(Array.from({ length: 50_000 }, (_, id) => [id, row(id)])), none: new Set() };
    const estimate = sampledLength(state);
    assert(reads <= 32);
    assert.equal(estimate, roughLength(state));
  });
});

describe('the name of a client', () => {
  it('is refused when it is empty or too long', async () => {
    const { simulated } = launch();
    for (const name of ['', 'x'.repeat(101)]) {
      await assert.rejects(simulated.connect({ name }), /option name = '.*' must be a text of 1 to 100 characters/);
    }
  });

  it('may have a hundred characters of any script', async () => {
    const { simulated, nextReport } = launch();
    await simulated.connect({ name: '券'.repeat(100) });
    assert.equal((await nextReport()).clients[0]?.name, '券'.repeat(100));
  });

  it('is read from any channel', () => {
    assert.equal(clientNameIn('aeron:udp?endpoint=a:1'), undefined);
    assert.equal(clientNameIn('aeron:udp?alias=100%|endpoint=a:1'), '100%');
    assert.equal(clientNameIn(withClientName('aeron:udp?a=b', 'half \ud83d')), 'half \ufffd');
  });
});
