/** The load generator. It answers the requests `capacity` and `burst`. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Measure } from '../measurement.ts';
import { answer } from '../network/answer.ts';
import { until } from '../peers/peer.ts';
import { options } from '../program.ts';
import { Burst, DEADLINE_MS } from './burst.ts';
import { etcdTarget } from './etcd-target.ts';
import { gatewayTarget, kitTarget, plainTarget, type Target } from './targets.ts';

const WINDOW: number = 500;
const TICK_MS: number = 2;
/** A generator that has fallen behind must still read answers. */
const MAX_TURN_MS: number = 20;
const QUIET_MS: number = 100;

process.env['AERON_DIR'] = options['driver'];
const target: Target = await openTarget(options['address']!);

function openTarget(address: string): Target | Promise<Target> {
  switch (options['target']) {
    case 'kit':
      return kitTarget(address.split(','), Number(options['clients']));
    case 'gateway':
      return gatewayTarget(address);
    case 'etcd':
      return etcdTarget(address);
    default:
      return plainTarget(address.split(','), options['target'] === 'java' ? 'upstream' : 'local-network');
  }
}

/** A closed loop of callers that never give up. */
async function capacity({ seconds }: Measure): Promise<Measure> {
  const startMs = performance.now();
  let answered = 0;
  const caller = async (): Promise<void> => {
    while (performance.now() - startMs < seconds! * 1000) {
      if (!(await target.call())) {
        throw new Error(`a call without a deadline was refused, with ${WINDOW} in flight`);
      }
      answered++;
    }
  };
  await Promise.all(Array.from({ length: WINDOW }, caller));
  return { capacity: (answered * 1000) / (performance.now() - startMs) };
}

async function burst({ rate, lightRate, seconds }: Measure): Promise<Measure> {
  const before = await target.increment();
  const schedule = new Burst(rate!, lightRate!, seconds! * 1000);
  await offer(schedule);
  return schedule.measure((await drain()) - before);
}

/** An open loop: calls start when they are due, whether or not earlier ones were answered. */
async function offer(schedule: Burst): Promise<void> {
  const startMs = performance.now();
  const nowMs = (): number => performance.now() - startMs;
  for (; !schedule.isOver(nowMs()); await sleep(TICK_MS)) {
    const turnMs = nowMs();
    while (schedule.nextDueMs <= turnMs && nowMs() - turnMs < MAX_TURN_MS) {
      const call = schedule.startCall(nowMs());
      const onOutcome = (isAnswered: boolean): void => {
        if (isAnswered) {
          call.answerMs = nowMs();
        }
      };
      if (call.startMs - call.dueMs < DEADLINE_MS) {
        target.call(AbortSignal.timeout(DEADLINE_MS)).then(onOutcome, () => {});
      }
    }
  }
}

/** Waits until the service applies nothing between two probes. Returns its count without the probes. */
async function drain(): Promise<number> {
  let previous = Number.NaN;
  for (let probes = 1; ; probes++) {
    const count = (await until('an answer after the burst', () => target.increment())) - probes;
    if (count === previous) {
      return count;
    }
    previous = count;
    await sleep(QUIET_MS);
  }
}

await answer({ capacity, burst });
