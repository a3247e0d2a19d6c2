export { type ChooseRules, type DisputedValue, NEWEST_SBE_RULES, SBE_RULES, type SbeRules, sbeScope } from './rules.ts';
