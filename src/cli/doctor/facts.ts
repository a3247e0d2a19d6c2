import type { AddressFacts } from './addresses.ts';
import type { MachineFacts } from './machine.ts';
import type { OptionFacts } from './options.ts';
import type { RunningFacts } from './running.ts';
import type { SpaceFacts } from './space.ts';

/** The input of all checks. Values that the system does not provide are undefined. */
export interface Facts {
  readonly machine: MachineFacts;
  readonly options: OptionFacts;
  readonly addresses: AddressFacts;
  readonly running: RunningFacts;
  readonly space: SpaceFacts;
}

/** A problem that an operator should fix. */
export interface Finding {
  /** An error prevents a component from starting or working. A warning means degraded operation. A note may be normal. */
  readonly severity: 'error' | 'warning' | 'note';
  /** The problem and its consequences. */
  readonly what: string;
  /** The command or option that fixes it; undefined if `what` already contains it. */
  readonly advice?: string | undefined;
  /** The name of its rule in src/observe, whose advice consists of sentences. */
  readonly cause?: string;
}
