import { AeronError, AeronEvent, AgentTerminationError, MILLISECOND_NS, SECOND_NS } from '../../../agrona/internal.ts';
import { MemberDirectory, type RepairNote, writeRepairNote } from '../../files/mod.ts';
import { ClusterRole, encodeSumsReport, type SumsReport } from '../../protocol/mod.ts';
import type { ConsensusModuleProxy } from '../consensus-module/consensus-module-proxy.ts';
import type { EntrySums } from '../state/entry-sums.ts';
import type { ServiceCluster } from '../state/service-cluster.ts';
import { ResultDispute } from './result-dispute.ts';
import { type Difference, SumsComparison } from './sums-comparison.ts';

const POLL_INTERVAL_NS: number = 20 * MILLISECOND_NS;
/** How long the members get to narrow a difference down to one entry, and to find a majority. */
const PATIENCE_NS: number = SECOND_NS;
/** A warning is repeated, so that tools can tell whether it still applies. */
const REPEAT_NS: number = 60 * SECOND_NS;
const ADVICE: Readonly<Record<'log' | 'results', string>> = {
  log: 'Keep the data of all members, and see "A member cannot follow" in docs/operate/troubleshooting.md',
  results: 'Give all members the same code, settings and files; see "Clustered services" in docs/operate/divergence.md',
};

/**
 * Exchanges sums with the services of the other members, through the consensus module, and acts on a difference:
 *
 *     a majority has another entry, and the same log otherwise   ─▶ it is damage: the member restarts, and copies the leader's data
 *     a majority has other entries                               ─▶ these may be the only copy of calls: it exits, and keeps them
 *     any other difference, or one of the results                ─▶ a warning, and with 'enforce' a `ResultDispute`
 */
export class MemberComparison {
  readonly #cluster: ServiceCluster;
  readonly #proxy: ConsensusModuleProxy;
  readonly #comparison: SumsComparison;
  readonly #sums: EntrySums;
  #dispute: ResultDispute | undefined;
  readonly #reported: Map<string, { readonly warning: Error; readonly timeNs: number }> = new Map();
  #nowNs: number = Number.NEGATIVE_INFINITY;
  #differsSinceNs: number | undefined;

  constructor(cluster: ServiceCluster, proxy: ConsensusModuleProxy, sums: EntrySums) {
    this.#cluster = cluster;
    this.#proxy = proxy;
    this.#sums = sums;
    this.#comparison = new SumsComparison(sums);
  }

  /** Called when the service has started, and before it applies an entry. */
  start(): void {
    const { compareResults, logPosition } = this.#cluster;
    this.#sums.start(logPosition);
    if (compareResults === 'enforce') {
      this.#dispute = new ResultDispute(this.#directory, this.#sums, this.#comparison);
      this.#silence(this.#dispute.reason);
    } else {
      this.#directory.replace('disputed-results', undefined);
    }
  }

  /**
   * Whether the logs differ, and it takes a missing member to find a majority. A snapshot would then store a state that may be wrong,
   * and let the purge delete the entry on which that member has to vote.
   */
  get isLogInDispute(): boolean {
    const { difference } = this.#comparison;
    return difference?.subject === 'log' && difference.wrong === 'unknown' && difference.isAnyoneMissing;
  }

  hear(report: SumsReport): void {
    this.#comparison.hear(report, this.#cluster.aeron.context.platform.clock.nanoTime());
  }

  /** @throws AgentTerminationError if a majority has another log */
  poll(nowNs: number): void {
    const { memberId, role } = this.#cluster;
    if (memberId < 0 || nowNs - this.#nowNs < POLL_INTERVAL_NS) {
      return;
    }
    this.#nowNs = nowNs;
    const report = this.#comparison.poll(memberId, role === ClusterRole.LEADER, nowNs);
    if (report !== undefined) {
      this.#proxy.tryOffer(encodeSumsReport(report));
    }
    const { difference } = this.#comparison;
    this.#differsSinceNs = difference && (this.#differsSinceNs ?? nowNs);
    const isClear = difference?.isNarrow === true && difference.wrong !== 'unknown';
    const verdict = isClear || nowNs - (this.#differsSinceNs ?? nowNs) >= PATIENCE_NS ? difference : undefined;
    if (verdict !== undefined) {
      this.#act(verdict);
    }
    try {
      this.#dispute?.judge(verdict?.subject !== 'log' && !verdict?.isOfOtherProgram ? verdict : undefined);
    } finally {
      this.#silence(this.#dispute?.reason);
    }
    if (difference === undefined && !this.#cluster.isSilenced) {
      this.#reported.clear();
    }
  }

  get #directory(): MemberDirectory {
    const { aeron, context } = this.#cluster;
    return MemberDirectory.ofCluster(aeron.context.platform.files, context.clusterDir);
  }

  #silence(reason: string | undefined): void {
    const cluster = this.#cluster;
    if (reason === undefined && !cluster.isSilenced) {
      return;
    }
    cluster.isSilenced = reason !== undefined;
    cluster.health.set('disputed', reason);
    if (reason === undefined) {
      cluster.errorHandler(
        new AeronEvent(
          'MEMBERS_DIFFER',
          'this member answers again, because its results have changed or are confirmed',
        ),
      );
    } else if (this.#comparison.hasHeard) {
      // After a restart, the replay usually settles the dispute before that.
      this.#report(reason, () => new AeronError('MEMBERS_DIFFER', `this member has stopped answering: ${reason}`));
    }
  }

  #act(difference: Difference): void {
    const { wrong, isNarrow, isOnlyOne } = difference;
    const subject = difference.subject === 'log' ? 'log' : 'results';
    if (subject === 'log' && wrong === 'this') {
      throw this.#leave(describe(difference), isNarrow && isOnlyOne ? 'misread' : 'diverged');
    }
    const hold = this.isLogInDispute ? ', and it takes no snapshot until one does: start the missing members' : '';
    const text = `${describe(difference)}${hold}. ${ADVICE[subject]}`;
    this.#report(`${subject} ${wrong}${hold}`, () => new AeronEvent('MEMBERS_DIFFER', text));
  }

  #report(key: string, newWarning: () => Error): void {
    const last = this.#reported.get(key);
    if (last === undefined || this.#nowNs - last.timeNs >= REPEAT_NS) {
      const warning = last?.warning ?? newWarning();
      this.#reported.set(key, { warning, timeNs: this.#nowNs });
      this.#cluster.errorHandler(warning);
    }
  }

  #leave(what: string, note: RepairNote): AgentTerminationError {
    writeRepairNote(this.#directory, note);
    const cause =
      note === 'misread'
        ? new AeronError('FALLEN_BEHIND', `${what}. It copies the data of the leader at its next start`)
        : new AeronError(
            'MEMBERS_DIFFER',
            `${what}. It keeps its data: see "A member cannot follow" in docs/operate/troubleshooting.md`,
          );
    return new AgentTerminationError(cause.message, { cause });
  }
}

function describe({ subject, from, to, wrong, memberIds, isNarrow }: Difference): string {
  const who = `member${memberIds.length > 1 ? 's' : ''} ${memberIds.join(', ')}`;
  const what = subject === 'log' ? 'log' : 'replies, timers, service messages or errors';
  const where = isNarrow ? `at the entry that ends at log position ${to}` : `between log positions ${from} and ${to}`;
  const verdict = {
    this: 'a majority agrees, and this member does not',
    others: 'a majority agrees with this member',
    unknown: 'no majority agrees',
  }[wrong];
  return `this member differs from ${who} in its ${what}, first ${where}; ${verdict}`;
}
