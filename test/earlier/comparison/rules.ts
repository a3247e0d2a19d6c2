import { MemberDirectory, writeIdentity } from '../../../src/cluster/files/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';
import { sbeScope } from '../../../src/sbe/rules/mod.ts';
import type { Release } from './program.ts';

const SBE_RULES = { ab2abc82: '0.4', '96850643': '0.5', '48f40d10': '0.6' } as const;

/** Writes what `serveMember` records at its first start after an upgrade from `commit`. */
export function recordUpgrade(commit: Release, { files }: Platform, clusterDir: string, sinceMs: number): void {
  const sbe = { rules: SBE_RULES[commit], sinceMs };
  writeIdentity(MemberDirectory.ofCluster(files, clusterDir), { ancestors: [], sbe });
}

/** Gives the codecs in this thread the rules that they have in a service that was upgraded from `commit`. */
export function underRulesOf(commit: Release): void {
  sbeScope.choose = () => SBE_RULES[commit];
}
