import { AERON_VERSIONS, classPath, JAVA_OPTIONS } from '../../../scripts/java.ts';
import type { Child } from '../../interop/child.ts';
import { type Options, Stage } from '../../interop/stage.ts';
import { type Host, Hosts } from '../../network/hosts.ts';
import type { Traffic, Wire } from '../../network/wire.ts';
import type { Place } from '../../robustness/place.ts';
import { request } from '../calls/requests.ts';
import type { Measure } from '../measurement.ts';
import { wordsOf } from '../program.ts';
import { startScript } from '../start-program.ts';

/** `wirefilter` sleeps for whole milliseconds, once in each direction. */
const TOLERANCE_MS: number = 3;
const PING_ATTEMPTS: number = 20;

/** The path between any two machines. The loss applies to each direction. */
export interface Link {
  readonly roundTripMs: number;
  readonly lossPercent: number;
}

export interface EmulatedNetwork {
  readonly servers: readonly Machine[];
  readonly client: Machine;
  /** The median, before any load. */
  readonly roundTripNs: number;
  /** Measures `min` and `p50` of the round trip from the client to the first server. */
  ping(seconds: number): Promise<Measure>;
  /** Returns a function that tells what all machines have sent since. */
  trackTraffic(): () => Traffic;
}

/** A stage whose programs run in the network namespace of a host. */
export class Machine extends Stage {
  readonly host: Host;

  constructor(place: Place, host: Host) {
    super();
    this.host = host;
    place.onClear(() => this.clear());
  }

  override program(name: string, command: string, args: readonly string[]): Child {
    return super.program(`${name} on ${this.host.name}`, 'ip', [
      'netns',
      'exec',
      this.host.namespace,
      command,
      ...args,
    ]);
  }

  override node(name: string, words: readonly string[]): Child {
    return this.program(name, process.execPath, words);
  }

  override java(mainClass: string, args: readonly string[], properties: Options = {}): Child {
    const definitions = wordsOf(properties).map((word) => `-D${word}`);
    const classes = classPath(AERON_VERSIONS.current);
    return this.program(mainClass, 'java', [...JAVA_OPTIONS, ...definitions, '-cp', classes, mainClass, ...args]);
  }
}

/**
 * Creates the machines, which `place` removes.
 * @throws Error when the measured round trip is not that of `link`
 */
export async function emulateNetwork(
  place: Place,
  serverCount: number,
  { roundTripMs, lossPercent }: Link,
): Promise<EmulatedNetwork> {
  const hosts = Hosts.create(place);
  const servers = Array.from({ length: serverCount }, (_, id) => new Machine(place, hosts.add(`server${id}`, id + 1)));
  const client = new Machine(place, hosts.add('client', 9));
  const wires: Wire[] = [];
  for (const { host } of [...servers, client]) {
    wires.push(await hosts.addWire(host, { delayMs: roundTripMs / 2, lossPercent }));
  }
  const pinger = await startPair('network/ping-main', servers[0]!, client);
  const ping = (seconds: number): Promise<Measure> => request(pinger, { kind: 'ping', seconds });
  const roundTripNs = await verifyRoundTrip(ping, roundTripMs);
  return { servers, client, roundTripNs, ping, trackTraffic: () => trackTraffic(wires) };
}

/** Returns the median in nanoseconds. */
async function verifyRoundTrip(ping: EmulatedNetwork['ping'], expectedMs: number): Promise<number> {
  const [lowMs, highMs] = [expectedMs - 1, expectedMs + TOLERANCE_MS];
  for (let attempt = 1; ; attempt++) {
    const { min, p50 } = await ping(0.4);
    const shortestMs = min! / 1e6;
    if (shortestMs >= lowMs && shortestMs <= highMs) {
      return p50!;
    }
    if (attempt === PING_ATTEMPTS) {
      throw new Error(
        `the shortest round trip is ${shortestMs.toFixed(1)} ms, and must be ${lowMs} to ${highMs} ms; stop other programs`,
      );
    }
  }
}

/** Starts a program as a server, and then as its client, which it returns. */
export async function startPair(script: string, server: Machine, client: Machine): Promise<Child> {
  const { address } = server.host;
  await startScript(server, 'typescript', script, { address }).line(/^READY/);
  const child = startScript(client, 'typescript', script, { address, role: 'client' });
  await child.line(/^READY/);
  return child;
}

function trackTraffic(wires: readonly Wire[]): () => Traffic {
  const before = wires.map((wire) => wire.traffic());
  return () => {
    const after = wires.map((wire) => wire.traffic());
    const total = (key: keyof Traffic): number => after.reduce((sum, each, i) => sum + each[key] - before[i]![key], 0);
    return {
      sentBytes: total('sentBytes'),
      sentPackets: total('sentPackets'),
      deliveredPackets: total('deliveredPackets'),
    };
  };
}
