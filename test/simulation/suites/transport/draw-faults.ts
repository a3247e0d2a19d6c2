import { MILLISECOND_NS } from '../../../../src/agrona/internal.ts';
import type { Draw } from '../../../../src/simulation/draw.ts';
import { drawLinks } from './draw-links.ts';
import type { ClientScenario, DriverScenario, Fault, HostScenario } from './scenario.ts';

/** Draws the faults that happen during the traffic. */
export function drawFaults(
  draw: Draw,
  hosts: readonly HostScenario[],
  clients: readonly ClientScenario[],
  trafficNs: number,
): Fault[] {
  const at = (): number => draw.between(0, trafficNs);
  const timeouts = hosts[0]!.driver;
  const faults: Fault[] = [];
  for (let i = hosts.length > 1 && draw.chance(0.4) ? draw.between(1, 2) : 0; i > 0; i--) {
    const [from, to] = draw.some(hosts, 2);
    const forNs = outageNs(draw, timeouts.imageLivenessTimeoutNs);
    faults.push({ kind: 'partition', atNs: at(), forNs, from: from!.name, to: to!.name, isOneWay: draw.chance(0.5) });
  }
  if (draw.chance(0.25)) {
    faults.push({
      kind: 'weather',
      atNs: at(),
      forNs: draw.magnitude(10 * MILLISECOND_NS, trafficNs),
      links: drawLinks(draw),
    });
  }
  faults.push(...drawClientFaults(draw, clients, timeouts, at));
  if (draw.chance(0.15)) {
    const forNs = outageNs(draw, timeouts.driverTimeoutMs * MILLISECOND_NS);
    faults.push({ kind: 'pause-driver', atNs: at(), forNs, host: draw.pick(hosts).name });
  }
  if (draw.chance(0.15)) {
    const restartAfterNs = outageNs(draw, timeouts.driverTimeoutMs * MILLISECOND_NS);
    const afterOperations = draw.chance(0.5) ? draw.magnitude(1, 500) : undefined;
    faults.push({ kind: 'kill-driver', atNs: at(), afterOperations, host: draw.pick(hosts).name, restartAfterNs });
  }
  return faults.sort((a, b) => a.atNs - b.atNs);
}

/** Clocks that are set forward or back, by up to an hour. */
export function drawClockFaults(draw: Draw, hosts: readonly HostScenario[], trafficNs: number): Fault[] {
  return Array.from({ length: draw.chance(0.2) ? draw.between(1, 3) : 0 }, () => ({
    kind: 'clock',
    atNs: draw.between(0, trafficNs),
    host: draw.pick(hosts).name,
    offsetMs: (draw.chance(0.5) ? -1 : 1) * draw.magnitude(10, 3_600_000),
    driftPpm: draw.between(-2000, 2000),
  }));
}

/** Draws periods during which shared memory is full. */
export function drawMemoryFaults(draw: Draw, hosts: readonly HostScenario[], trafficNs: number): Fault[] {
  if (!draw.chance(0.1)) {
    return [];
  }
  const forNs = draw.magnitude(10 * MILLISECOND_NS, trafficNs);
  return [{ kind: 'full-memory', atNs: draw.between(0, trafficNs), forNs, host: draw.pick(hosts).name }];
}

function drawClientFaults(
  draw: Draw,
  clients: readonly ClientScenario[],
  timeouts: DriverScenario,
  at: () => number,
): Fault[] {
  const faults: Fault[] = [];
  if (draw.chance(0.4)) {
    const restartAfterNs = draw.chance(0.6)
      ? draw.magnitude(MILLISECOND_NS, timeouts.clientLivenessTimeoutNs)
      : undefined;
    const client = draw.pick(clients).name;
    if (draw.chance(0.4)) {
      faults.push({ kind: 'close-client', atNs: at(), client, restartAfterNs });
    } else {
      const afterOperations = draw.chance(0.4) ? draw.between(0, 5) : undefined;
      faults.push({ kind: 'kill-client', atNs: at(), afterOperations, client, restartAfterNs });
    }
  }
  if (draw.chance(0.15)) {
    const forNs = outageNs(draw, timeouts.clientLivenessTimeoutNs);
    faults.push({ kind: 'pause-client', atNs: at(), forNs, client: draw.pick(clients).name });
  }
  const publishers = clients.flatMap((client) => client.publishers);
  const subscribers = clients.flatMap((client) => client.subscribers);
  if (subscribers.length > 0 && draw.chance(0.15)) {
    faults.push({ kind: 'reject-image', atNs: at(), subscriber: draw.pick(subscribers).id });
  }
  const dropping = [
    ...publishers.map(({ id, destinations }) => ({ program: { publisher: id }, destinations })),
    ...subscribers.map(({ id, destinations }) => ({ program: { subscriber: id }, destinations })),
  ].filter(({ destinations }) => destinations.length > 0);
  if (dropping.length > 0 && draw.chance(0.4)) {
    const { program, destinations } = draw.pick(dropping);
    const forNs = outageNs(draw, timeouts.imageLivenessTimeoutNs);
    const index = draw.between(0, destinations.length - 1);
    faults.push({ kind: 'drop-destination', atNs: at(), forNs, index, program });
  }
  if (publishers.length > 0 && draw.chance(0.25)) {
    const publisher = draw.pick(publishers);
    const isRevoked = publisher.isExclusive && draw.chance(0.3);
    faults.push({ kind: 'close-publication', atNs: at(), publisher: publisher.id, isRevoked });
  }
  return faults;
}

/** Draws the duration of a fault: mostly shorter than all timeouts, sometimes longer. */
function outageNs(draw: Draw, timeoutNs: number): number {
  return draw.chance(0.7)
    ? draw.magnitude(MILLISECOND_NS, 300 * MILLISECOND_NS)
    : Math.round(timeoutNs * (1.1 + draw.real(0.5)));
}
