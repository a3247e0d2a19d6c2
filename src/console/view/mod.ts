/**
 * # console/view
 *
 * The code shared by the server and the web page: the data that is transferred, and the conclusions drawn from it. It
 * accesses neither the network nor the DOM, so it can be tested in isolation.
 *
 *     ConsoleView ── difference ──▶ small patch ── patched ──▶ the same ConsoleView in the browser
 *         │                                                        │
 *      History, the last minutes of it                       clustersOf, headlineOf, electionsOf, purgeableIn
 */
export { type ClusterState, clustersOf, type MemberState, standbysOf } from './clusters.ts';
export type { ConsoleView, Finding, MachineView } from './console-view.ts';
export { type ClusterEvent, eventsOf } from './elections.ts';
export { headlineOf } from './headline.ts';
export { History, type StoredHistory } from './history.ts';
export * from './inspection.ts';
export { memberName, nameOf } from './names.ts';
export { difference, patched } from './patch.ts';
export { type Purgeable, purgeableIn } from './purgeable.ts';
export { membersText, type ServiceState, servicesOf } from './services.ts';
export { storedBytes, storedIn } from './stored.ts';
export { ageText, bytesText, countText, durationText, rateText, shareText } from './text.ts';
