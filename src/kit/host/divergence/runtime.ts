import type { Platform } from '../../../platform/mod.ts';
import type { Digest } from '../machine/digest.ts';

/** Digests have the index plus one, so add only at the end. */
const SYSTEMS: readonly string[] = ['linux-x64', 'linux-arm64', 'darwin-x64', 'darwin-arm64'];

/** What runs the handlers of a member, in four bytes: its system, and the three parts of the version of Node.js. 0 if unknown. */
export function runtimeOf({ name, nodeVersion }: Pick<Platform, 'name' | 'nodeVersion'>): number {
  const system = SYSTEMS.indexOf(name) + 1;
  const parts = /^(\d+)\.(\d+)\.(\d+)/.exec(nodeVersion ?? '')?.slice(1);
  return system === 0 || parts === undefined ? 0 : parts.reduce((sum, part) => sum * 256 + (+part & 255), system);
}

/** Returns a sentence to append to a difference between members; '' unless their runtimes are known to differ too. */
export function describeRuntimes(digests: readonly Digest[]): string {
  const known = digests.filter(({ runtime }) => runtime).sort((a, b) => a.memberId - b.memberId);
  if (new Set(known.map(({ runtime }) => runtime)).size < 2) {
    return '';
  }
  const descriptions = known.map(({ memberId, runtime = 0 }) => {
    const version = [16, 8, 0].map((shift) => (runtime >>> shift) & 255).join('.');
    return `member ${memberId} has Node.js ${version} on ${SYSTEMS[(runtime >>> 24) - 1] ?? 'another system'}`;
  });
  return `. Results can depend on the processor and on Node.js: ${descriptions.join(', ')}`;
}
