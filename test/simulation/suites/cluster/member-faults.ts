import type { LinkFaults, SimulatedWorld } from '../../../../src/platform/simulated/mod.ts';
import type { Draw } from '../../../../src/simulation/draw.ts';
import {
  ARCHIVE_PORT,
  CATCHUP_PORT,
  CONSENSUS_PORT,
  INGRESS_PORT,
  LOG_PORT,
} from '../../../../src/simulation/member-components.ts';
import { LINK_FAULT_KINDS, type LinkFault, type MemberFault } from './scenario.ts';

const PORTS = [ARCHIVE_PORT, INGRESS_PORT, CONSENSUS_PORT, LOG_PORT, CATCHUP_PORT];
/** Those of tunnels, and one below any that a driver adapts to. */
const MTUS = [400, 400, 576, 1280, 1420];

/** Draws any combination of faults for one member: of its links, its disk and its CPU. */
export function drawMemberFaults(draw: Draw, peerCount: number): MemberFault[] {
  const faults: MemberFault[] = Array.from({ length: draw.between(0, 3) }, () => drawLinkFault(draw, peerCount));
  if (draw.chance(0.3)) {
    faults.push({ kind: draw.pick(['hung syncs', 'slow syncs'] as const), severity: draw.real(1) });
  }
  if (draw.chance(0.25)) {
    faults.push({ kind: draw.pick(['starved', 'stuck service'] as const), severity: draw.real(1) });
  }
  return faults.length > 0 ? faults : [drawLinkFault(draw, peerCount)];
}

function drawLinkFault(draw: Draw, peerCount: number): LinkFault {
  const all = 2 ** peerCount - 1;
  const kind = draw.pick(['closed ports', ...LINK_FAULT_KINDS] as const);
  const severity = draw.real(1);
  // A leader cannot tell whether it serves its clients badly, or their own networks are bad.
  const isPartial = kind === 'lossy path' || (kind === 'lost long packets' && mtuOf(severity) < 576);
  return {
    kind,
    severity,
    direction: draw.pick(['from', 'to', 'both'] as const),
    peers: draw.chance(0.5) ? all : draw.between(0, all),
    hitsClients: draw.chance(0.4) && !isPartial,
    ports: draw.some(PORTS, draw.between(1, 3)),
  };
}

function mtuOf(severity: number): number {
  return MTUS[Math.floor(severity * MTUS.length)]!;
}

/** Adds a fault to those that the links of a host have. */
export function injectLinkFault(
  world: SimulatedWorld,
  fault: LinkFault,
  host: string,
  peers: readonly string[],
  clients: readonly string[],
): void {
  const others = [...peers.filter((_, index) => (fault.peers >> index) & 1), ...(fault.hitsClients ? clients : [])];
  const links = others.flatMap((other) => [
    ...(fault.direction === 'to' ? [] : [world.link(host, other)]),
    ...(fault.direction === 'from' ? [] : [world.link(other, host)]),
  ]);
  for (const link of links) {
    link.set(changeOf(fault, link.faults));
  }
}

function changeOf({ kind, ports, severity }: LinkFault, before: LinkFaults): Partial<LinkFaults> {
  switch (kind) {
    case 'closed ports':
      return { blockedPorts: [...(before.blockedPorts ?? []), ...ports] };
    case 'lost long packets':
      return { mtu: mtuOf(severity) };
    case 'lossy path':
      return { loss: 0.1 + 0.85 * severity };
    case 'cut path':
      return { isDown: true };
  }
}
