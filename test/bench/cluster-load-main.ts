/**
 * Our load generator for clusters. It runs in one thread with its own media driver, and backs off when it has nothing to
 * do. Each of `clients` sessions keeps `window` messages unanswered, until `count` answers have arrived, or for `seconds`
 * after a warm-up of the same length. Prints BEGIN after the warm-up, and a RESULT line. ClusterLoad.java does the same
 * with upstream's client.
 *
 * With `what=fail-over` it sends a message each millisecond, prints the leader after a warm-up of `seconds`, waits for the time at
 * which that was killed, and measures how long it took until messages were answered again. With `timeouts=local-network` its driver and clients have the timeouts of members
 * with `aeron.timeouts=local-network`.
 */
import { AtomicBuffer } from '../../src/agrona/mod.ts';
import { Aeron } from '../../src/client/mod.ts';
import { AeronCluster, type AsyncConnect } from '../../src/cluster/client/mod.ts';
import { DriverEngine } from '../../src/driver/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { options, percentiles } from './program.ts';

const platform = nativePlatform();
const { clock } = platform;
const aeronDirectoryName = options['dir']!;
const timeouts = options['timeouts'] === 'local-network' ? 'local-network' : 'upstream';
const driver = DriverEngine.launch({
  platform,
  timeouts,
  aeronDirectoryName,
  threadingMode: 'INVOKER',
  termBufferSparseFile: true,
  dirDeleteOnStart: true,
  dirDeleteOnShutdown: true,
});
const driverInvoker = driver.sharedAgentInvoker!;
const idleStrategy = driver.newIdleStrategy(1);
const aeron = Aeron.connectBlocking({
  platform,
  timeouts,
  aeronDirectoryName,
  useConductorAgentInvoker: true,
  driverAgentInvoker: driverInvoker,
});
const conductor = aeron.conductorAgentInvoker!;

const message = AtomicBuffer.allocate(Number(options['length']));
const window = Number(options['window'] ?? 1);
const clientCount = Number(options['clients'] ?? 1);
/** How many clients connect at the same time. Each needs dozens of duty cycles, which serve the streams of all. */
const CONNECTING_MAX = 50;
const KEEP_ALIVE_INTERVAL_NS = 1e9;
/** Each client has several logs of three terms, on both sides. */
const termLength = clientCount === 1 ? '1m' : '64k';
let answers = 0;
/** Round trip times in nanoseconds, while each client waits for the answer to its only message. */
let samples: number[] = [];

/** A session with the cluster. Its messages carry their numbers, which the answers repeat. */
class Client {
  cluster!: AeronCluster;
  sent = 0;
  lastAnswered = -1;
  lastEvent = 'the cluster said nothing';
  #answered = 0;
  #sentNs = 0;
  readonly #connecting: AsyncConnect;

  constructor() {
    this.#connecting = AeronCluster.asyncConnect({
      platform,
      timeouts,
      aeron,
      ingressChannel: `aeron:udp?term-length=${termLength}`,
      ingressEndpoints: options['endpoints']!,
      egressChannel: `aeron:udp?endpoint=localhost:0|term-length=${termLength}`,
      messageTimeoutNs: 20e9,
      egressListener: {
        onMessage: (_sessionId, _timestamp, buffer, offset) => {
          answers++;
          this.#answered++;
          this.lastAnswered = buffer.getInt32(offset);
          if (window === 1) {
            samples.push(clock.nanoTime() - this.#sentNs);
          }
        },
        onSessionEvent: (_correlationId, _sessionId, _leadershipTermId, leaderMemberId, code, detail) => {
          this.lastEvent = `member ${leaderMemberId} said ${code} '${detail}'`;
        },
      },
    });
  }

  /** Continues to connect. Returns whether the session is open. */
  connect(): boolean {
    const cluster = this.#connecting.poll();
    if (cluster !== undefined) {
      this.cluster = cluster;
    }
    return cluster !== undefined;
  }

  /** Sends the next message if there is room for it. */
  send(): boolean {
    this.#sentNs = window === 1 ? clock.nanoTime() : 0;
    message.putInt32(0, this.sent);
    if (this.cluster.offer(message, 0, message.capacity) < 0) {
      return false;
    }
    this.sent++;
    return true;
  }

  sendAll(): void {
    while (this.sent - this.#answered < window && this.send()) {
      // As many as the window has room for.
    }
  }

  /** Polls all available answers. Running the driver after every ten would measure the load generator. */
  poll(): number {
    let sum = 0;
    for (let polled = this.cluster.pollEgress(); polled > 0; polled = this.cluster.pollEgress()) {
      sum += polled;
    }
    return sum;
  }
}

/** Those whose sessions are open. */
const clients: Client[] = [];
connectAll();
if (options['what'] === 'fail-over') {
  await measureFailOver(clients[0]!);
} else {
  measureLoad();
}
for (const { cluster } of clients) {
  cluster.close();
}
aeron.close();
driver.close();
process.exit(0);

/** Runs the driver and the clients once. Returns the amount of work done. */
function turn(): number {
  let workCount = driverInvoker.invoke() + conductor.invoke();
  for (const client of clients) {
    workCount += client.poll();
  }
  return workCount;
}

function connectAll(): void {
  let connecting: Client[] = [];
  let keepAliveNs = clock.nanoTime();
  while (clients.length < clientCount) {
    while (connecting.length < Math.min(CONNECTING_MAX, clientCount - clients.length)) {
      connecting.push(new Client());
    }
    idleStrategy.idle(turn());
    connecting = connecting.filter((client) => {
      const isOpen = client.connect();
      if (isOpen) {
        clients.push(client);
      }
      return !isOpen;
    });
    if (clock.nanoTime() > keepAliveNs + KEEP_ALIVE_INTERVAL_NS) {
      keepAliveNs = clock.nanoTime();
      for (const { cluster } of clients) {
        cluster.sendKeepAlive();
      }
    }
  }
}

/** Sends and receives until `isDone`. Returns the time. */
function loadUntil(isDone: () => boolean): number {
  while (!isDone()) {
    for (const client of clients) {
      client.sendAll();
    }
    idleStrategy.idle(turn());
  }
  return clock.nanoTime();
}

function measureLoad(): void {
  const startNs = clock.nanoTime();
  const count = Number(options['count'] ?? 0);
  if (count > 0) {
    loadUntil(() => answers >= count);
    console.log(`RESULT messages=${answers}`);
    return;
  }
  const durationNs = Number(options['seconds']) * 1e9;
  const fromNs = loadUntil(() => clock.nanoTime() - startNs > durationNs);
  const before = answers;
  samples = [];
  console.log('BEGIN');
  const toNs = loadUntil(() => clock.nanoTime() - fromNs > durationNs);
  const messages = answers - before;
  if (messages === 0) {
    throw new Error(`no answer came in ${options['seconds']} s; ${clients[0]!.lastEvent}`);
  }
  const times = window === 1 ? [percentiles(Float64Array.from(samples))] : [];
  // With one outstanding message, the rate says the same as the time.
  const rate = window * clientCount === 1 ? [] : [`rate=${Math.round((messages * 1e9) / (toNs - fromNs))}`];
  console.log(['RESULT', `messages=${messages}`, ...rate, ...times].join(' '));
}

async function measureFailOver(client: Client): Promise<void> {
  const leader = client.cluster.leaderMemberId;
  let killedMs: number | undefined;
  process.stdin.once('data', (text) => {
    killedMs = Number(text);
  });
  let nextSendNs = 0;
  let sentWhenLed = Number.POSITIVE_INFINITY;
  // Until then, V8's threads that compile this program would take more than a core from the election.
  setTimeout(() => console.log(`LEADER ${leader}`), Number(options['seconds']) * 1000);
  for (;;) {
    const nowNs = clock.nanoTime();
    if (nowNs > nextSendNs && client.send()) {
      nextSendNs = nowNs + 1e6;
    }
    const { state } = client.cluster;
    idleStrategy.idle(turn());
    if (client.cluster.isClosed) {
      throw new Error(`the session was closed: ${client.lastEvent}; the client was ${state}`);
    }
    if (killedMs !== undefined && client.cluster.leaderMemberId !== leader) {
      sentWhenLed = Math.min(sentWhenLed, client.sent);
      if (client.lastAnswered >= sentWhenLed) {
        console.log(`RESULT to-first-answer=${(Date.now() - killedMs) * 1e6}`);
        return;
      }
    }
    await new Promise((resolve) => setImmediate(resolve));
  }
}
