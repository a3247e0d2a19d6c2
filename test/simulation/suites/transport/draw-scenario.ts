import { KIB, MIB, MILLISECOND_NS, SECOND_NS } from '../../../../src/agrona/internal.ts';
import { Draw } from '../../../../src/simulation/draw.ts';
import { drawClients } from './draw-clients.ts';
import { drawClockFaults, drawFaults, drawMemoryFaults } from './draw-faults.ts';
import { drawLinks } from './draw-links.ts';
import {
  type DriverScenario,
  type Fault,
  FLOW_CONTROLS,
  type HostScenario,
  STREAM_KINDS,
  type StreamKind,
  type StreamScenario,
  type TransportScenario,
} from './scenario.ts';

/** Draws the scenario of a seed. */
export function drawScenario(seed: number): TransportScenario {
  const draw = Draw.seeded(seed, 'transport scenario');
  const driver = drawDriver(draw.fork('driver'));
  const hosts = drawHosts(draw.fork('hosts'), driver);
  const streams = drawStreams(draw.fork('streams'), hosts.length);
  const trafficNs = draw.magnitude(100 * MILLISECOND_NS, 1500 * MILLISECOND_NS);
  const clients = drawClients(draw.fork('clients'), hosts, streams, trafficNs);
  const faults = [
    ...drawFaults(draw.fork('faults'), hosts, clients, trafficNs),
    ...drawClockFaults(draw.fork('clocks'), hosts, trafficNs),
    ...drawMemoryFaults(draw.fork('memory'), hosts, trafficNs),
  ].sort((a, b) => a.atNs - b.atNs);
  const damage = draw.fork('damage');
  const isDamaging = damage.chance(0.08);
  const lastNs = Math.max(0, ...faults.map((fault) => fault.atNs + durationNs(fault)));
  return {
    seed,
    cycleNs: draw.pick([2_000, 10_000, 10_000, 50_000]),
    idleNs: draw.pick([1 * MILLISECOND_NS, 4 * MILLISECOND_NS, 10 * MILLISECOND_NS]),
    isDamaging,
    links: { ...drawLinks(draw.fork('links')), ...(isDamaging && { damage: damage.realMagnitude(0.001, 0.1) }) },
    loopback: draw.chance(0.5) ? drawLinks(draw.fork('loopback')) : {},
    hosts,
    streams,
    clients,
    faults,
    faultsNs: Math.max(trafficNs, lastNs),
  };
}

/** The time until a fault has ended, or the killed process is running again. */
function durationNs(fault: Fault): number {
  if ('forNs' in fault) {
    return fault.forNs;
  }
  return 'restartAfterNs' in fault ? (fault.restartAfterNs ?? 0) : 0;
}

/** Upstream's timeouts, or a fifth of them, so that more happens in less time. */
function drawDriver(draw: Draw): DriverScenario {
  const isFast = draw.chance(0.75);
  const timeoutNs = isFast ? 2 * SECOND_NS : 10 * SECOND_NS;
  return {
    clientLivenessTimeoutNs: timeoutNs,
    driverTimeoutMs: timeoutNs / MILLISECOND_NS,
    imageLivenessTimeoutNs: timeoutNs,
    publicationUnblockTimeoutNs: 1.5 * timeoutNs,
    publicationConnectionTimeoutNs: isFast ? 2 * SECOND_NS : 5 * SECOND_NS,
    publicationLingerTimeoutNs: isFast ? 2 * SECOND_NS : 5 * SECOND_NS,
    flowControlReceiverTimeoutNs: isFast ? 2 * SECOND_NS : 5 * SECOND_NS,
    untetheredWindowLimitTimeoutNs: isFast ? 200 * MILLISECOND_NS : 5 * SECOND_NS,
    untetheredRestingTimeoutNs: isFast ? 500 * MILLISECOND_NS : 10 * SECOND_NS,
    timerIntervalNs: draw.pick([20 * MILLISECOND_NS, 100 * MILLISECOND_NS, isFast ? 150 * MILLISECOND_NS : SECOND_NS]),
    // Clients may still read a counter until they are notified that it was removed.
    counterFreeToReuseTimeoutNs: draw.pick([50 * MILLISECOND_NS, 100 * MILLISECOND_NS, SECOND_NS]),
    initialWindowLength: draw.pick([32 * KIB, 128 * KIB, 128 * KIB]),
    sendToStatusMessagePollRatio: draw.pick([1, 6, 20]),
    receiverIoVectorCapacity: draw.pick([1, 4, 16]),
    networkPublicationMaxMessagesPerSend: draw.pick([1, 4, 16]),
    resourceFreeLimit: draw.pick([1, 10]),
    spiesSimulateConnection: draw.chance(0.2),
    ...(draw.chance(0.3) && { nakUnicastDelayNs: draw.magnitude(1_000, MILLISECOND_NS) }),
    ...(draw.chance(0.3) && { statusMessageTimeoutNs: draw.magnitude(20 * MILLISECOND_NS, 200 * MILLISECOND_NS) }),
    termBufferSparseFile: true,
    counterValuesBufferLength: MIB,
  };
}

function drawHosts(draw: Draw, driver: DriverScenario): HostScenario[] {
  const count = draw.pick([1, 2, 2, 2, 3, 3, 4]);
  const isIpv6 = draw.chance(0.15);
  const areNamed = draw.chance(0.15);
  return ['a', 'b', 'c', 'd'].slice(0, count).map((name, i) => ({
    name,
    address: isIpv6 ? `fd00::${i + 1}` : `10.0.0.${i + 1}`,
    channelHost: areNamed ? name : isIpv6 ? `[fd00::${i + 1}]` : `10.0.0.${i + 1}`,
    clockDriftPpm: draw.chance(0.5) ? draw.between(-300, 300) : 0,
    clockOffsetMs: draw.chance(0.3) ? draw.between(-3_600_000, 3_600_000) : 0,
    driver,
  }));
}

function drawStreams(draw: Draw, hostCount: number): StreamScenario[] {
  const count = draw.pick([1, 1, 2, 3]);
  return Array.from({ length: count }, (_, i) => drawStream(draw.fork(`stream ${i}`), 1001 + i, hostCount));
}

function drawStream(draw: Draw, streamId: number, hostCount: number): StreamScenario {
  const kind: StreamKind = draw.pick(hostCount === 1 ? ['ipc', 'ipc', 'unicast', 'mdc-dynamic'] : STREAM_KINDS);
  const termLength = draw.pick([64 * KIB, 64 * KIB, 64 * KIB, 128 * KIB, 256 * KIB]);
  const mtu = draw.pick([1408, 1408, 256, 4096, 8192]);
  const isGroup = kind === 'multicast' || kind === 'mdc-dynamic' || kind === 'mdc-manual';
  const half = termLength / 2;
  return {
    streamId,
    kind,
    flowControl: isGroup ? draw.pick(FLOW_CONTROLS) : undefined,
    termLength,
    mtu,
    publicationWindow: draw.chance(0.3) ? Math.max(mtu, draw.between(4, half / KIB) * KIB) : half,
    receiverWindow: Math.max(2 * mtu, Math.min(half, draw.pick([16 * KIB, 32 * KIB, 128 * KIB, 128 * KIB]))),
  };
}
