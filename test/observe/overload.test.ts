import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { examine } from '../../src/cli/doctor/examine.ts';
import { OverloadMonitor } from '../../src/cluster/consensus/services/overload-monitor.ts';
import { ClusterRole } from '../../src/cluster/protocol/mod.ts';
import type { AnyService } from '../../src/kit/definition/mod.ts';
import { KitService } from '../../src/kit/host/mod.ts';
import { defineService } from '../../src/kit/mod.ts';
import { type MemberView, type Observation, Observer, renderMetrics } from '../../src/observe/mod.ts';
import { HEALTHY } from '../cli/doctor/healthy-facts.ts';
import { member, observation, reporting } from '../console/observations.ts';
import { SimulatedService } from '../kit/simulated-service.ts';
import { onHost } from '../simulation/suites/standby/simulated-standby.ts';

class ReportingService extends KitService {
  constructor(service: AnyService, ingressEndpoints: readonly string[] = []) {
    super(service, ingressEndpoints, undefined, { isReporting: true });
  }
}

/** What doctor finds on a machine with one core. */
function doctor(seen: Observation, busyThreads = 0): ReturnType<typeof examine> {
  const processes = [{ pid: 100, directory: '/', openFiles: 5, maxOpenFiles: 1024, busyThreads }];
  return examine({
    ...HEALTHY,
    machine: { ...HEALTHY.machine, cores: 1 },
    running: { ...HEALTHY.running, observation: seen, processes },
  });
}

describe('Overload', () => {
  /** Returns the verdict after each step, which adds so many milliseconds of held time or of work. */
  function verdicts(stepsMs: readonly number[], kind: 'held' | 'work' = 'held', stepNs = 1e9): string {
    const totalMs = { held: 0, work: 0 };
    const all: number[] = [];
    const monitor = new OverloadMonitor(
      {
        role: { getPlain: () => ClusterRole.LEADER },
        heldTime: { getPlain: () => totalMs.held },
        commitPosition: { getPlain: () => totalMs.work },
        overloaded: { setRelease: (value) => void all.push(value) },
      },
      { nsOf: (length) => length * 1e6, finishedReadsLength: 0 },
    );
    for (const [step, ms] of [0, ...stepsMs].entries()) {
      totalMs[kind] += ms;
      monitor.poll(step * stepNs);
    }
    return all.slice(1).join('');
  }
  const repeat = (count: number, ms: number): number[] => new Array(count).fill(ms);

  it('begins after eight seconds, and ends after three', () => {
    assert.equal(verdicts([...repeat(10, 250), ...repeat(4, 0)]), '00000001111100');
    assert.equal(verdicts(repeat(5, 2000), 'held', 2e9), '00011');
  });

  it('is neither one burst, nor a short one in each second', () => {
    assert.doesNotMatch(verdicts([...repeat(7, 1000), ...repeat(10, 0)]), /1/);
    assert.doesNotMatch(verdicts(repeat(20, 240)), /1/);
  });

  it('includes a service that is full while nothing is held back', () => {
    assert.equal(verdicts([1200, 800, 1200, 800, 1200, 800, 1200, 800], 'work'), '00000001');
    assert.doesNotMatch(verdicts(repeat(20, 850), 'work'), /1/);
    assert.doesNotMatch(verdicts([60_000, ...repeat(20, 0)], 'work'), /1/);
  });

  it('is a note with the handler and the client that use the time, until that client stops', async () => {
    const service = defineService({
      name: 'shop',
      state: () => ({}),
      commands: { order: (): void => simulated.world.compute(20e6) },
      queries: { count: () => 0 },
    });
    const simulated: SimulatedService = new SimulatedService(service, {
      seed: 1,
      memberCount: 1,
      Host: ReportingService,
    });
    const after = async (seconds: number): Promise<Observation> => {
      await simulated.world.settleUntil(() => false, seconds * 1e9);
      return onHost(simulated.cluster.leader!.host, (platform) =>
        new Observer(platform, { directories: ['/archive', '/cluster'] }).observe(),
      );
    };
    const job = await simulated.connect<typeof service>({ name: 'import\x1b[2J' });
    await simulated.connect({ name: 'web' });
    let parallel = 100;
    const work = async (index: number): Promise<void> => {
      while (index < parallel) {
        await job.order();
      }
    };
    const done = Promise.all(Array.from({ length: parallel }, (_, index) => work(index)));
    assert.deepEqual(doctor(await after(5)), []);

    const seen = await after(7);
    const findings = doctor(seen);
    assert.deepEqual(
      findings.map(({ cause, severity }) => [cause, severity]),
      [['overloaded cluster', 'note']],
    );
    assert.match(
      findings[0]!.what,
      /command 'order' \((9\d|100)%\), and by caller to client 'import\\x1b\[2J' \((9\d|100)%\)\.$/,
    );
    assert.match(findings[0]!.advice!, /^Send fewer calls, or make the handlers faster/);
    assert.match(renderMetrics(seen, undefined).text, /^aeron_cluster_overloaded\{.*\} 1$/m);

    parallel = 0;
    await simulated.settled(done);
    assert.deepEqual(doctor(await after(4)), []);
  });

  it('does not fail doctor when it takes the only core, unless another thread spins', () => {
    const severities = (given: Partial<MemberView>, busyThreads: number): string[] =>
      doctor(observation({ members: [member(0, { services: reporting(), ...given })] }), busyThreads).map(
        ({ severity }) => severity,
      );
    assert.deepEqual(severities({ role: 'LEADER', isOverloaded: true }, 1), ['note', 'note']);
    assert.deepEqual(severities({ backlogMs: 40 }, 1), ['note']);
    assert.deepEqual(severities({ backlogMs: 40 }, 2), ['warning']);
    assert.deepEqual(severities({ backlogMs: 0 }, 1), ['warning']);
  });
});

describe('The backlog of a follower', () => {
  function found(backlogMs: number, position: number): string {
    const leader = member(0, { role: 'LEADER', commitPosition: 9e6, appendPosition: 9e6 });
    const services = reporting().map((service) => ({ ...service, position, nsPerByte: 1000 }));
    const follower = member(1, { backlogMs, appendPosition: 5e6, services });
    return doctor(observation({ members: [leader, follower] }))
      .map(({ advice, cause, severity }) => `${severity}: ${cause}: ${advice}`)
      .join('\n');
  }

  it('is one note, from the length at which the member is not ready', () => {
    assert.doesNotMatch(found(2000, 1e6), /member backlog/);
    assert.match(found(2001, 1e6), /^note: member backlog: .*CPU time.*$/);
  });

  it('blames the disk only if the service has applied what is recorded', () => {
    assert.doesNotMatch(found(8000, 1e6), /disk/);
    assert.match(found(4000, 5e6), /check its disk and the link/);
  });
});
