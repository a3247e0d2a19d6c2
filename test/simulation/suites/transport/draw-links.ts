import { KIB, MIB, MICROSECOND_NS, MILLISECOND_NS } from '../../../../src/agrona/internal.ts';
import type { LinkFaults } from '../../../../src/platform/simulated/mod.ts';
import type { Draw } from '../../../../src/simulation/draw.ts';

/** Draws the quality of a network, from good to bad. */
export function drawLinks(draw: Draw): Partial<LinkFaults> {
  const links: Partial<LinkFaults> = {
    latencyNs: draw.magnitude(5 * MICROSECOND_NS, 4 * MILLISECOND_NS),
    ...(draw.chance(0.5) && { jitterNs: draw.magnitude(10 * MICROSECOND_NS, 2 * MILLISECOND_NS) }),
    ...(draw.chance(0.8) && { loss: draw.realMagnitude(0.002, 0.2) }),
    ...(draw.chance(0.3) && { duplicate: draw.real(0.1) }),
    ...(draw.chance(0.4) && {
      reorder: draw.real(0.2),
      reorderDelayNs: draw.magnitude(10 * MICROSECOND_NS, 3 * MILLISECOND_NS),
    }),
    ...(draw.chance(0.2) && { refuse: draw.real(0.1) }),
  };
  if (!draw.chance(0.15)) {
    return links;
  }
  return { ...links, bandwidth: draw.magnitude(2 * MIB, 200 * MIB), queueLength: draw.magnitude(64 * KIB, MIB) };
}
