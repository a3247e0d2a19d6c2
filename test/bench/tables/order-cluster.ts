import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type ServiceClient } from 'aeron-ts/kit';
import type { MemberProcesses } from '../../kit/member-processes.ts';
import type { orderService } from './order-service.ts';

export const MEMBER = '../bench/tables/member-main';
const ROWS_IN_CALL = 500;
const WINDOW = 4;

type Client = ServiceClient<typeof orderService>;

export async function startOrders(cluster: MemberProcesses, environment?: NodeJS.ProcessEnv): Promise<Client> {
  await Promise.all(cluster.members.map((_, member) => cluster.start(member, MEMBER, environment)));
  return connect<typeof orderService>({ members: cluster.members, service: 'orders' });
}

/** Makes as many calls of `ROWS_IN_CALL` rows as it takes for `rows`. */
export async function inBatches(rows: number, call: (count: number) => Promise<unknown>): Promise<void> {
  let left = rows / ROWS_IN_CALL;
  const work = async (): Promise<void> => {
    while (left-- > 0) {
      await call(ROWS_IN_CALL);
    }
  };
  await Promise.all(Array.from({ length: WINDOW }, work));
}

/** Replaces one order per call until the work is done. Returns the sorted times of the calls in milliseconds. */
export async function callDuring(client: Client, work: Promise<unknown>): Promise<number[]> {
  let isDone = false;
  const end = (): void => {
    isDone = true;
  };
  work.then(end, end);
  const times: number[] = [];
  while (!isDone) {
    const startMs = performance.now();
    await client.replace(1);
    times.push(performance.now() - startMs);
    await sleep(1);
  }
  await work;
  return times.sort((a, b) => a - b);
}
