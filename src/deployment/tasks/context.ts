import type { WhatIf } from '../../kit/history/mod.ts';

export interface TaskContext {
  readonly members: readonly string[];
  readonly signal: AbortSignal;
  readonly print: (text: string) => void;
  readonly printComparison: (comparison: WhatIf) => void;
}
