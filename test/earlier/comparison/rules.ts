import type { Release } from './program.ts';

/**
 * Selects the rules of a cluster that `_commit` has created. It is called in the thread of the current code, before each program
 * is loaded. Programs use `build/dist`, which shares no module with `build/src`.
 */
export async function underRulesOf(_commit: Release): Promise<void> {}
