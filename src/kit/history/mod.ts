/**
 * # kit/history
 *
 * Shows what a service was at any moment, and which calls made it so, by replaying the log in the directory of a member, a
 * standby or a backup. It only reads, also while the member runs, and then only what the cluster has committed.
 *
 *     const source = { directory: 'data/ledger-0' };
 *     const { calls } = await historyOf(source, { path: 'accounts.get("ada")', onProgress, signal });
 *     const call = await callAt(source, calls[0].id);
 *
 *     await using state = await openState(source, { at: { timeMs: Date.parse('2026-01-31T14:03Z') } });
 *     const { children, next } = await state.look('accounts', { search: 'ad' });
 *     await state.follow(); // applies what has been committed since
 *
 * Each of these runs the code of the service in a process of its own, with a low priority. All results are plain data that
 * can be serialized as JSON (`results.ts`), with values as bounded text that has no control characters, and without the fields
 * that the definition hides. Errors are AeronErrors whose messages are meant for users.
 *
 *     history.ts ─ process ▶ history-thread.ts
 *                              state-reader.ts, find-calls.ts, what-if.ts   the questions
 *                                replay.ts, watched-service.ts              a copy of the service that reports each `AppliedCall`
 *                                member-log.ts                              moments, snapshots, the committed end
 *                                differences.ts, show-value.ts              what has changed, as text
 *                                look.ts, grid.ts                           a page of a value, or of a table
 *                                  values.ts, path.ts                       the state as a tree, without what is hidden
 *                                  index-paths.ts                           rows by an index, unless it has a hidden field
 *                                  table-rows.ts, typed-keys.ts             rows by rank, and by what a person types
 *
 * `tryNewRules` (new-rules.ts, rule-differences.ts) compares it with a second one in the newest log format.
 * `dryRun` (dry-run.ts) makes one more call on such a copy.
 * `messagesOf` (messages.ts, sbe-message.ts) lists the messages of any clustered service, without its code.
 */
export { moduleOf, releaseIn } from './code.ts';
export type { DryRun, TimerChange } from './dry-run.ts';
export {
  callAt,
  dryRun,
  historyOf,
  openState,
  prepareWhatIf,
  readTable,
  type StateView,
  tryNewRules,
  type Watch,
  whatIf,
} from './history.ts';
export { countCalls } from './kit-messages.ts';
export { type MessageOptions, messagesOf, sbeText } from './messages.ts';
export { parsePath } from './path.ts';
export type * from './results.ts';
export { StoredReleases } from './stored-releases.ts';
export type { WhatIfWithMigration } from './what-if.ts';
