/** Clients of the shop, with the defaults of `connect`. A call that fails ends the process, and so fails the measurement. */
import { connect, type ServiceClient } from 'aeron-ts/kit';
import type { Measure } from '../measurement.ts';
import { answer } from '../network/answer.ts';
import type { shop } from '../overload/shop.ts';
import { compute, HANDLER_MS } from '../overload/work.ts';
import { options } from '../program.ts';

type Client = ServiceClient<typeof shop>;

const WINDOW: number = 1000;

process.env['AERON_DIR'] = options['driver'];
let clients: Client[] = [];
let period = { startMs: 0, answers: 0, pauseMs: 0 };
let lastAnswerMs: number = 0;
let wake: (() => void) | undefined;

async function open({ count }: Measure): Promise<Measure> {
  const settings = { members: options['members']!.split(','), credentials: options['credentials']! };
  clients = await Promise.all(Array.from({ length: count! }, () => connect<typeof shop>(settings)));
  return call();
}

/** Each client makes one command that takes no time. */
async function call(): Promise<Measure> {
  await Promise.all(clients.map((client) => client.hold(0)));
  return {};
}

/** Turns each client into a batch job that never ends. */
async function saturate(command: (client: Client) => Promise<unknown>): Promise<Measure> {
  const repeat = async (client: Client): Promise<never> => {
    for (;;) {
      await command(client);
      onAnswer();
    }
  };
  for (let i = 0; i < WINDOW * clients.length; i++) {
    void repeat(clients[i % clients.length]!);
  }
  return {};
}

function onAnswer(): void {
  const nowMs = performance.now();
  period.answers++;
  period.pauseMs = Math.max(period.pauseMs, nowMs - lastAnswerMs);
  lastAnswerMs = nowMs;
  wake?.();
  wake = undefined;
}

/** The rate of the jobs and their longest time without an answer, since the previous request. Waits for a pause to end. */
async function progress(): Promise<Measure> {
  await new Promise<void>((resolve) => {
    wake = resolve;
  });
  const { startMs, answers, pauseMs } = period;
  period = { startMs: performance.now(), answers: 0, pauseMs: 0 };
  return { rate: (answers * 1000) / (period.startMs - startMs), pause: pauseMs * 1e6 };
}

/** The fastest attempt is the one that was optimized and not interrupted. */
function stepsPerHandler(): number {
  const steps = 200_000;
  const attempts = Array.from({ length: 100 }, () => {
    const startMs = performance.now();
    // Keeping the hash prevents the compiler from removing its computation.
    return { hash: compute(steps), durationMs: performance.now() - startMs };
  });
  return Math.round((steps * HANDLER_MS) / Math.min(...attempts.map(({ durationMs }) => durationMs)));
}

await answer({
  open,
  call,
  progress,
  hold: () => saturate((client) => client.hold(HANDLER_MS)),
  compute: () => {
    const steps = stepsPerHandler();
    return saturate((client) => client.compute(steps));
  },
});
