import { findSilentClients, findUnreachableClients } from './client-rules.ts';
import { findClockJump, findSuspension, findWrongClocks } from './cluster-rules.ts';
import { findFailedEffects, findKeptOutcomes, findMissingWorkers, findPausedEffects } from './effect-rules.ts';
import {
  findElections,
  findLostQuorum,
  findNoLeader,
  findSplitVote,
  findUnfinishedElection,
} from './election-rules.ts';
import { findUnhealthyMembers } from './health-rule.ts';
import { findBacklogs, findLimit, findOverload } from './load-rules.ts';
import {
  findDetachedStandbys,
  findEndedComponents,
  findLostLongPackets,
  findLowDisks,
  findRecentErrors,
  findSendErrors,
  findUnreadableFiles,
} from './machine-rules.ts';
import {
  findEndedMembers,
  findLags,
  findLateServices,
  findOldLogs,
  findPauses,
  findSlowDisks,
} from './member-rules.ts';
import { findBrokenLinks, findUnreachableMembers, findWrongEndpoints } from './network-rules.ts';
import type { Rule } from './rule.ts';
import { findBusyServices, findFailedTimers, findSlowServices, findSuspendedHandlers } from './service-rules.ts';

/**
 * All that `aeron doctor`, `aeron explain` and the console can find. Causes precede their effects. A rule also finds the
 * messages that report-rules.ts lists for its cause.
 */
export const RULES: readonly Rule[] = [
  { cause: 'unreadable files', severity: 'error', onMachine: findUnreadableFiles },
  { cause: 'version mismatch', severity: 'error' },
  { cause: 'other history', severity: 'error' },
  { cause: 'different logs', severity: 'error' },
  { cause: 'foreign data', severity: 'error' },
  { cause: 'different results', severity: 'warning' },
  { cause: 'full disk', severity: 'error', topic: 'archive' },
  { cause: 'filling disk', severity: 'warning', topic: 'archive', onMachine: findLowDisks },
  { cause: 'broken disk', severity: 'error', topic: 'archive' },
  { cause: 'purged log', severity: 'error' },
  { cause: 'fallen behind', severity: 'error' },
  { cause: 'directory in use', severity: 'error' },
  { cause: 'damaged snapshot', severity: 'error' },
  { cause: 'awaited copy', severity: 'warning' },
  { cause: 'missing commit', severity: 'error' },
  { cause: 'old log', severity: 'warning', isNote: true, topic: 'archive', inCluster: findOldLogs },
  { cause: 'refused datagram', severity: 'error', topic: 'errors', onMachine: findSendErrors },
  { cause: 'lost long packets', severity: 'warning', topic: 'errors', onMachine: findLostLongPackets },
  { cause: 'wrong members string', severity: 'error', inCluster: findWrongEndpoints },
  { cause: 'one-way link', severity: 'error', inCluster: findBrokenLinks },
  { cause: 'suspended cluster', severity: 'error', inCluster: findSuspension },
  { cause: 'busy service', severity: 'warning', inCluster: findBusyServices },
  { cause: 'slow service', severity: 'warning', inCluster: findSlowServices },
  { cause: 'paused process', severity: 'error', inCluster: findPauses },
  { cause: 'late service', severity: 'error', inCluster: findLateServices },
  { cause: 'late snapshot', severity: 'error' },
  { cause: 'ended member', severity: 'error', inCluster: findEndedMembers },
  { cause: 'ended component', severity: 'error', onMachine: findEndedComponents },
  { cause: 'unreachable member', severity: 'warning', isNote: true, inCluster: findUnreachableMembers },
  { cause: 'slow disk', severity: 'error', topic: 'archive', inCluster: findSlowDisks },
  { cause: 'unhealthy member', severity: 'error', inCluster: findUnhealthyMembers },
  { cause: 'overloaded cluster', severity: 'warning', isNote: true, inCluster: findOverload },
  { cause: 'member backlog', severity: 'warning', isNote: true, inCluster: findBacklogs },
  { cause: 'lagging member', severity: 'warning', isNote: true, inCluster: findLags },
  { cause: 'quorum lost', severity: 'error', inCluster: findLostQuorum },
  { cause: 'split vote', severity: 'error', inCluster: findSplitVote },
  { cause: 'unfinished election', severity: 'warning', isNote: true, inCluster: findUnfinishedElection },
  { cause: 'no leader', severity: 'error', inCluster: findNoLeader },
  { cause: 'limited cluster', severity: 'warning', isNote: true, inCluster: findLimit },
  { cause: 'election', severity: 'past', inCluster: findElections },
  { cause: 'wrong clock', severity: 'warning', inCluster: findWrongClocks },
  { cause: 'clock jump', severity: 'warning', inCluster: findClockJump },
  { cause: 'detached standby', severity: 'warning', onMachine: findDetachedStandbys },
  { cause: 'suspended handler', severity: 'warning', topic: 'service', inCluster: findSuspendedHandlers },
  { cause: 'failed timers', severity: 'warning', topic: 'service', inCluster: findFailedTimers },
  { cause: 'paused effects', severity: 'warning', topic: 'service', inCluster: findPausedEffects },
  { cause: 'failed effects', severity: 'warning', topic: 'service', inCluster: findFailedEffects },
  { cause: 'kept outcomes', severity: 'warning', topic: 'service', inCluster: findKeptOutcomes },
  { cause: 'missing worker', severity: 'warning', topic: 'service', inCluster: findMissingWorkers },
  { cause: 'refused client', severity: 'warning', isNote: true },
  { cause: 'client with wrong egress', severity: 'warning', isNote: true, inCluster: findUnreachableClients },
  { cause: 'silent client', severity: 'past', inCluster: findSilentClients },
  { cause: 'recent errors', severity: 'warning', isNote: true, topic: 'errors', onMachine: findRecentErrors },
];
