import type { SimulatedWorld } from '../../../../src/platform/simulated/mod.ts';
import type { Draw } from '../../../../src/simulation/draw.ts';
import { ARCHIVE_PORT, CATCHUP_PORT, CONSENSUS_PORT, LOG_PORT } from '../../../../src/simulation/member-components.ts';
import type { OperatedMember } from './operated-member.ts';
import type { Firewall } from './scenario.ts';

/** Most of them leave the ballots alone, so that a member can win and then lack followers. */
const FIREWALLS: readonly Firewall[] = [
  { direction: 'from', ports: [LOG_PORT] },
  { direction: 'from', ports: [LOG_PORT, CATCHUP_PORT] },
  { direction: 'from', ports: [CATCHUP_PORT] },
  { direction: 'from', ports: [CONSENSUS_PORT] },
  { direction: 'to', ports: [ARCHIVE_PORT] },
  { direction: 'to', ports: [LOG_PORT, CATCHUP_PORT] },
  { direction: 'to', ports: [CONSENSUS_PORT] },
];

export function drawFirewall(draw: Draw): Firewall {
  return draw.pick(FIREWALLS);
}

export function describeFirewall({ direction, ports }: Firewall): string {
  return direction === 'from'
    ? `unable to send to port ${ports.join(' and ')}`
    : `unreachable at port ${ports.join(' and ')}`;
}

/** Puts a firewall between a member and the others. Returns the function that removes it. */
export function raiseFirewall(
  world: SimulatedWorld,
  member: OperatedMember,
  members: readonly OperatedMember[],
  { direction, ports }: Firewall,
): () => void {
  const { name } = member.scenario;
  const links = members
    .filter((other) => other !== member)
    .map(({ scenario }) => (direction === 'from' ? world.link(name, scenario.name) : world.link(scenario.name, name)));
  const block = (blockedPorts: readonly number[]): void => {
    for (const link of links) {
      link.set({ blockedPorts });
    }
  };
  block(ports);
  return () => block([]);
}
