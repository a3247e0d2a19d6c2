/**
 * What `encode` and `dispatch` refuse, named after the version of aeron-ts that introduced it.
 *
 *     0.4   values outside the limits of a number's type, and data that is too long
 *     0.5   values outside any stated limit, and the null value in an optional field
 *     0.6   the same, except that an optional text may be ''
 */
export const SBE_RULES = ['0.4', '0.5', '0.6'] as const;
export type SbeRules = (typeof SBE_RULES)[number];
export const NEWEST_SBE_RULES: SbeRules = '0.6';
/** Marks the entry of a log that ends earlier rules, in its flags, and all later snapshots, in their first reserved value. */
export const NEW_SBE_RULES_MARK: number = 0x4000_0000;

/** A value that not all rules treat alike. */
export interface DisputedValue {
  /** Its message and field, such as 'Order.lines[2].price'. */
  readonly path: string;
  readonly kind: 'limit' | 'null' | 'empty-text';
}

/** @param stated the rules with which the codecs were generated, if any */
export type ChooseRules = (value: DisputedValue, stated: SbeRules | undefined) => SbeRules;

/** A container sets `choose` while its service runs. It is global, because a service may bundle its own copy of this module. */
export const sbeScope = ((globalThis as Record<symbol, unknown>)[Symbol.for('aeron-ts.sbe-rules')] ??= {
  choose: undefined,
}) as { choose: ChooseRules | undefined };

/** Whether the check that 0.5 added for this value applies. Values that all rules accept never get here. */
export function isChecked(stated: SbeRules | undefined, kind: DisputedValue['kind'], path: string): boolean {
  const rules = sbeScope.choose?.({ kind, path }, stated) ?? stated ?? NEWEST_SBE_RULES;
  return kind === 'empty-text' ? rules === '0.5' : rules !== '0.4';
}
