import { sbeScope } from '../../../src/sbe/rules/mod.ts';
import type { Release } from './program.ts';

const SBE_RULES = { ab2abc82: '0.4', '96850643': '0.5' } as const;

/** Gives the codecs in this thread the rules that they have in a service that was upgraded from `commit`. */
export function underRulesOf(commit: Release): void {
  sbeScope.choose = () => SBE_RULES[commit];
}
