import type { SimulatedWorld } from '../../../../src/platform/simulated/mod.ts';

/** Like `runUntil` of the world, but several times as fast, because processes sleep until they have work. */
export function stepUntil(world: SimulatedWorld, condition: () => boolean, withinNs: number): boolean {
  const endNs = world.now + withinNs;
  while (!condition()) {
    if (world.now >= endNs) {
      return false;
    }
    world.step();
  }
  return true;
}
