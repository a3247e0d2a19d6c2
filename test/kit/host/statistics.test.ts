import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { MemberDirectory } from '../../../src/cluster/files/mod.ts';
import { serviceReportPath } from '../../../src/cluster/protocol/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { clientNameIn, roughLength, withClientName } from '../../../src/kit/encoding/mod.ts';
import { failureOf, resultOf } from '../../../src/kit/host/machine/outcome-encoding.ts';
import { sampledLength } from '../../../src/kit/host/machine/sampled-length.ts';
import { KitService, rejectionOf } from '../../../src/kit/host/mod.ts';
import { ClientStatistics } from '../../../src/kit/host/statistics/client-statistics.ts';
import { HandlerStatistics } from '../../../src/kit/host/statistics/handler-statistics.ts';
import { Tally } from '../../../src/kit/host/statistics/tally.ts';
import { defineService, Rejection } from '../../../src/kit/mod.ts';
import { Observer, type ServiceReport } from '../../../src/observe/mod.ts';
import { shop } from '../shop.ts';
import { SimulatedService } from '../simulated-service.ts';
import { HostedService, PlayedThread } from './hosted-service.ts';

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
    super(service, ingressEndpoints, undefined, { isReporting: true });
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
      { runWithin: () => false, openCopy: () => copy, lackOfMemory: () => undefined, heap },
      { isReporting: true },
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
    const clients = [{ name: 'of an earlier version', connections: 1, count: 2, perSecond: 3 }];
    assert.deepEqual(observed(JSON.stringify({ ...report, clients }))?.clients, clients);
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
    assert.deepEqual(clients.report(0).slice(100), [
      { name: '(others)', connections: 900, count: 0, perSecond: 0, timeNs: 0, timeShare: 0 },
    ]);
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

const PATH = serviceReportPath('/data', 7, 2);
const range = (length: number) => Array.from({ length }, (_, index) => index);

function reporting(thread?: PlayedThread) {
  const service = defineService({
    name: 'desk',
    version: 3,
    state: () => ({ text: '' }),
    commands: {
      work(state, ns: number, context) {
        member.nowNs += Math.abs(ns);
        if (ns < 0) throw new Rejection('NO');
        state.text += 'x';
        context.after(ns, 'fail');
      },
      say: (_state, topic: string, context) => context.publish(topic, 1),
    },
    queries: { text: ({ text }) => text },
    timers: { fail: () => assert.fail() },
  });
  const member: HostedService = new HostedService(service, ['a:1'], thread, true);
  member.session(5, withClientName('aeron:udp?a=b', 'till'));
  member.begin();
  const reportAt = (nowNs: number): ServiceReport => {
    member.work(nowNs - member.nowNs);
    return JSON.parse(new TextDecoder().decode(member.platform.files.readWhole(PATH)));
  };
  return { member, reportAt };
}

describe('the file with the report of a service', () => {
  it('has the counts, rates and times of its handlers, topics and clients', () => {
    const { member, reportAt } = reporting();
    member.call(['say', 'news']);
    reportAt(1e9);
    member.follow(5, 'news');
    member.call(['work', 300], ['work', -100], ['work', 200], ['say', 'news'], ['say', 'quiet']);
    member.expire('handlers');
    assert.deepEqual(reportAt(3e9), {
      pid: 77,
      name: 'desk',
      version: 3,
      memberCount: 1,
      stateLength: roughLength({ text: 'xx' }),
      timers: 2,
      waitingTimers: [{ name: 'fail', code: 'HANDLER_FAILED', count: 1 }],
      handlers: [
        {
          kind: 'command',
          name: 'work',
          count: 3,
          perSecond: 1.5,
          p50Ns: 200,
          p99Ns: 300,
          timeNs: 600,
          timeShare: 0,
          rejections: [{ code: 'NO', count: 1, perSecond: 0 }],
        },
        {
          kind: 'command',
          name: 'say',
          count: 3,
          perSecond: 1,
          p50Ns: 0,
          p99Ns: 0,
          timeNs: 0,
          timeShare: 0,
          rejections: [],
        },
        { kind: 'query', name: 'text', count: 0, perSecond: 0, timeNs: 0, timeShare: 0, rejections: [] },
        {
          kind: 'timer',
          name: 'fail',
          count: 1,
          perSecond: 0.5,
          p50Ns: 0,
          p99Ns: 0,
          timeNs: 0,
          timeShare: 0,
          rejections: [{ code: 'HANDLER_FAILED', count: 1, perSecond: 0 }],
        },
      ],
      topics: [
        { name: 'news', followers: 1, count: 2, perSecond: 0.5 },
        { name: 'quiet', followers: 0, count: 1, perSecond: 0 },
      ],
      clients: [
        { name: 'till', connections: 1, count: 0, perSecond: 0, timeNs: 0, timeShare: 0 },
        { name: '(no name)', connections: 1, count: 6, perSecond: 2.5, timeNs: 600, timeShare: 0 },
      ],
    });
  });

  it('counts each open session once, and one without a name only when it calls', () => {
    const { member, reportAt } = reporting();
    const connections = () => reportAt(member.nowNs + 1e9).clients.map((client) => client.connections);
    const sessions = [member.session(5), member.session(6, member.session(5).responseChannel), member.session(7)];
    for (const session of sessions) {
      member.service.onSessionOpen(session);
    }
    const left = [7, 5, 5, 6].map((id) => {
      member.service.onSessionClose(member.session(id));
      return connections();
    });
    assert.deepEqual(left, [[2], [1], [1], []]);
  });

  it('has the members that were added, and up to 100 topics with up to 200 characters', () => {
    const { member, reportAt } = reporting();
    member.call(['say', 'x'.repeat(300)], ...range(105).map((n) => ['say', `${n}`]));
    new MemberDirectory(member.platform.files, '/data').replace(
      'members',
      '0,a:1,a:2,a:3,a:4,a:5|1,b:1,b:2,b:3,b:4,b:5',
    );
    member.cluster.memberId = -1; // It opens no session to the other member before it knows its id.
    const { memberCount, topics } = reportAt(0);
    assert.deepEqual([memberCount, topics.length, topics[0]!.name.length], [2, 100, 200]);
  });

  it('has the outcomes and times of the queries in the copy', () => {
    const thread = Object.assign(new PlayedThread(), { interrupts: true });
    const { member, reportAt } = reporting(thread);
    member.call(['text'], ['text'], ['text']);
    for (const outcome of [resultOf('a'), rejectionOf('NO', 1), failureOf('BAD', '')]) {
      thread.copies[0]!.answer(outcome, 8);
      member.work();
    }
    const { count, p50Ns, rejections } = reportAt(1e9).handlers[2]!;
    assert.deepEqual([count, p50Ns, rejections.map(({ code }) => code)], [3, 8e6, ['NO', 'BAD']]);
  });

  it('is written once per second, and a minute later after an error', (test) => {
    const { member, reportAt } = reporting();
    const countAt = (nowNs: number) => member.call(['text']) && reportAt(nowNs).handlers[2]!.count;
    assert.deepEqual([0, 1e9 - 1, 1e9].map(countAt), [1, 1, 3]);
    test.mock.method(member.platform.files, 'writeWhole', () => assert.fail('no space'), { times: 1 });
    assert.deepEqual([2e9, 63e9 - 1, 63e9].map(countAt), [3, 3, 6]);
    assert.deepEqual(
      member.errors.map(({ message }) => message),
      ['no space'],
    );
  });

  it('keeps its estimate of the state for 2000 times as long as two in a row have taken', () => {
    const { member, reportAt } = reporting();
    member.cluster.aeron.context.platform.clock.nanoTime = () => (member.nowNs += 5e6);
    const growthAt = (nowNs: number) =>
      member.call(['work', 1]) && reportAt(nowNs).stateLength - roughLength({ text: '' });
    assert.deepEqual([1e9, 2e9, 3e9, 11e9, 12e9].map(growthAt), [1, 2, 2, 2, 5]);
  });
});

describe('the time in the report of a service', () => {
  /** Runs a command 5,000 times in each of four seconds. Returns the time of the last second, and how often the clock was read. */
  function measure(costOf: (run: number, second: number) => number) {
    const service = defineService({
      name: 'desk',
      state: () => ({}),
      commands: { work: (_state, ns: number) => void (member.nowNs += ns) },
    });
    const member: HostedService = new HostedService(service, ['a:1'], undefined, true);
    member.begin();
    let reads = 0;
    member.cluster.aeron.context.platform.clock.nanoTime = () => ++reads && member.nowNs;
    const totals = range(4).map((second): number => {
      reads = 0;
      for (const batch of range(50)) {
        member.call(...range(100).map((run) => ['work', costOf(100 * batch + run, second)]));
      }
      member.work(1e9);
      return JSON.parse(new TextDecoder().decode(member.platform.files.readWhole(PATH))).handlers[0].timeNs;
    });
    return { usedMs: (totals[3]! - totals[2]!) / 1e6, reads };
  }

  it('comes from few samples for a tiny handler', () => {
    const { usedMs, reads } = measure(() => 1000);
    assert(Math.abs(usedMs - 5) < 0.1 && reads < 400, `${usedMs} ms, ${reads} reads`);
  });

  it('includes a few expensive runs among many cheap ones', () => {
    assert.equal(measure((run) => (run % 250 === 7 ? 40e6 : 0)).usedMs, 800);
  });

  it('does not multiply a sample that took much longer than the runs before it', () => {
    assert.equal(measure((run, second) => (second === 3 && run >= 4900 ? 1e6 : 0)).usedMs, 100);
  });

  it('counts a timer for no client', () => {
    const service = defineService({
      name: 'desk',
      state: () => ({}),
      commands: { plan: (_state, _input: undefined, context) => void context.after(1, 'sweep') },
      timers: { sweep: () => void (member.nowNs += 5e8) },
    });
    const member: HostedService = new HostedService(service, ['a:1'], undefined, true);
    member.begin();
    member.work();
    member.call(['plan']);
    member.expire('handlers');
    member.work(5e8);
    const report: ServiceReport = JSON.parse(new TextDecoder().decode(member.platform.files.readWhole(PATH)));
    assert.deepEqual([report.handlers[1]!.timeShare, report.clients[0]!.timeNs], [0.5, 0]);
  });
});

describe('the numbers in the report of a service', () => {
  it('are rates over the last five reports, with one decimal', () => {
    const tally = new Tally();
    const rates = range(7).map((second) => {
      tally.count = second === 0 ? 5 : 15;
      return tally.report((second + 1) * 1e9).perSecond;
    });
    assert.deepEqual(rates, [0, 10, 5, 3.3, 2.5, 2, 0]);
  });

  it('are percentiles of the last 512 times, which stay while a handler does not run', () => {
    const handler = new HandlerStatistics('query', 'list');
    for (const ns of range(1000)) {
      handler.addTime(1000 - ns);
    }
    for (const { p50Ns, p99Ns } of [handler.report(0), handler.report(1e9)]) {
      assert.deepEqual([p50Ns, p99Ns], [256, 507]);
    }
  });

  it('come from all runs of a quiet handler, and from about 100 per report of a busy one', () => {
    const handler = new HandlerStatistics('query', 'list');
    const timed = [50, 200, 0, 650, 10_000, 10_000, 10_000, 0, 100].map((runs, second) => {
      const times = range(runs).filter(() => {
        handler.runs.count++;
        const isTimed = --handler.untilTimed <= 0;
        if (isTimed) handler.addTime(1);
        return isTimed;
      });
      handler.report(second * 1e9);
      return times.length;
    });
    // After 200 times in one report, one run in four or five is timed.
    assert.deepEqual([...timed.slice(0, 4), timed[8]], [50, 200, 0, 300, 100]);
    assert(Math.abs(timed[6]! - 100) <= 1, `${timed}`);
  });

  it('have the exact length of a small state, and take 32 entries for a whole collection', () => {
    const small = {
      none: null,
      at: new Date(0),
      bytes: new Uint8Array(40),
      tags: new Set(['a', 'long']),
      list: [],
      byName: new Map([['ada', { n: 1 }]]),
    };
    assert.equal(sampledLength(small), roughLength(small));
    const texts = range(64).map((index) => (index < 32 ? 'ab' : 'much longer'));
    assert.equal(sampledLength(texts), roughLength(texts.map(() => 'ab')));
    assert.equal(sampledLength(new Map(texts.entries())), roughLength(new Map(texts.map(() => 'ab').entries())));
    assert.equal(sampledLength({ ...texts.slice(0, 60) }), roughLength({ ...texts.slice(0, 60) }));
    const records = range(32).map(() => ({ a: '', b: 1, c: 'much longer' }));
    assert.equal(sampledLength(records), roughLength(records));
  });

  it('come from a few thousand values of a state, however its collections are nested', () => {
    const list = (inner: unknown) => range(40).map(() => inner);
    for (const wrap of [list, (inner: unknown) => new Map(list(inner).entries())]) {
      let reads = 0;
      const leaf = Object.defineProperties(
        {},
        Object.fromEntries(range(5).map((key) => [key, { enumerable: true, get: () => reads++ }])),
      );
      sampledLength(wrap(wrap(wrap(leaf))));
      assert(reads >= 1000 && reads <= 3000, `${reads}`);
    }
  });
});
