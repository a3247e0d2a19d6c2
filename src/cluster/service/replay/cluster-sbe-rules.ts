import { AeronError, AeronEvent, AgentTerminationError, messageOf } from '../../../agrona/internal.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import {
  type ChooseRules,
  type DisputedValue,
  NEWEST_SBE_RULES,
  type SbeRules,
  sbeScope,
} from '../../../sbe/rules/mod.ts';
import { type IdentityRecord, MemberDirectory, readIdentityRecord, timestampMs } from '../../files/mod.ts';
import { ClusterRole } from '../../protocol/mod.ts';
import type { ClusteredService } from '../api/clustered-service.ts';
import type { ServiceCluster } from '../state/service-cluster.ts';

/** Stored entries depend on it. */
const GUESS: SbeRules = '0.5';
const READ_INTERVAL_MS = 1000;
const HOW_TO_STATE =
  'In the build, give `aeron sbe` the flag `--rules 0.4` if aeron-ts 0.4.0 wrote this data, or `--rules 0.5` if a later version ' +
  'did, and restart all members. Choose carefully: the wrong rules change the state without an error';

/**
 * Chooses the rules for a value that versions of `encode` and `dispatch` treat differently. The first line that fits decides:
 *
 *     the log has ended the earlier rules: see `SbeRulesChange`            ─▶ the newest
 *     an earlier version has applied the entry, and its rules are recorded ─▶ those
 *     the generated code states rules                                      ─▶ those
 *     the cluster has recorded rules                                       ─▶ those
 *     this is a standby, whose snapshots the members may load              ─▶ it stops
 *     the entry is new, or this member has guessed before                  ─▶ a guess, with a warning
 *     otherwise, its confirmed result is unknown                           ─▶ the member refuses to serve
 */
class RuleChoice {
  /** Kept, because the service may catch it. */
  refusal: AgentTerminationError | undefined = undefined;
  readonly #cluster: ServiceCluster;
  readonly #directory: MemberDirectory;
  readonly #isMember: boolean;
  readonly #startMs: number;
  readonly #warned = new Set<string>();
  #recorded: IdentityRecord['sbe'];
  #hasGuessed = false;
  #readMs = -Infinity;

  constructor(cluster: ServiceCluster, replayedDir: string | undefined) {
    const { clock, files } = cluster.aeron.context.platform;
    this.#cluster = cluster;
    this.#directory = MemberDirectory.ofCluster(files, replayedDir ?? cluster.context.clusterDir);
    this.#isMember = replayedDir === undefined;
    this.#startMs = clock.epochTimeMs();
  }

  readonly choose: ChooseRules = (value, stated) =>
    this.#cluster.hasNewSbeRules ? NEWEST_SBE_RULES : this.#refusing(() => this.#choose(value, stated));

  /** The state may still have values that only rules 0.4 accept, and a snapshot must keep them. */
  readonly chooseForSnapshot: ChooseRules = (value, stated) => {
    if (!this.#cluster.hasNewSbeRules) {
      return this.choose(value, stated);
    }
    const first = this.#refusing(() => this.#read(true)?.rules ?? stated ?? '0.4');
    return first === '0.4' || stated === '0.4' ? '0.4' : NEWEST_SBE_RULES;
  };

  #refusing(choose: () => SbeRules): SbeRules {
    try {
      return unguarded(choose);
    } catch (cause) {
      this.#cluster.results?.markUnknown();
      const code = AeronError.is(cause) ? `${cause.code}: ` : '';
      this.refusal =
        cause instanceof AgentTerminationError
          ? cause
          : new AgentTerminationError(`${code}${messageOf(cause)}`, { cause });
      throw this.refusal;
    }
  }

  #choose({ kind, path }: DisputedValue, stated: SbeRules | undefined): SbeRules {
    const timeMs = timestampMs(this.#cluster.time);
    const recorded = this.#read(stated !== undefined || this.#hasGuessed || !this.#isMember);
    if (stated !== undefined && (recorded === undefined || timeMs >= recorded.sinceMs)) {
      return stated;
    }
    const what = `${path.replace(/\[\d+\]/g, '[]')} ${kind === 'limit' ? 'is outside a limit of the schema' : 'has its null value'}`;
    if (recorded === undefined) {
      if (this.#cluster.logPosition <= 0) {
        return NEWEST_SBE_RULES; // A new member starts its service before it meets the others.
      }
      if (!this.#isMember) {
        return GUESS;
      }
      const problem = `${what}. Versions of aeron-ts treat that differently, and the data does not say which one this cluster follows`;
      return this.#guess(problem, timeMs);
    }
    if (this.#hasGuessed && recorded.rules === '0.4') {
      throw new AeronError(
        'ANSWERS_CHANGED',
        `this member refuses to serve: it has applied messages by SBE rules ${GUESS} before it learned that its cluster has rules ` +
          `${recorded.rules}. Run \`aeron repair\`, so that it copies the state of the others`,
      );
    }
    if (recorded.rules === '0.4' && kind !== 'empty-text' && stated === undefined) {
      this.#warn(
        `${what}. The SBE rules of aeron-ts 0.4.0 accept that, but they end when all members run this version. Then such a value ` +
          'is refused, so correct the schema or the code that writes it',
      );
    }
    return recorded.rules;
  }

  #guess(problem: string, timeMs: number): SbeRules {
    const { aeron, logPosition, role } = this.#cluster;
    if (!this.#hasGuessed) {
      if (this.#directory.has('followed-members')) {
        throw new AeronError(
          'ANSWERS_CHANGED',
          `this standby stops at log position ${logPosition}: ${problem}. Start it again when the members run this version of ` +
            `aeron-ts. If they already do: ${HOW_TO_STATE}, and also this standby`,
        );
      }
      if (timeMs < this.#startMs && role !== ClusterRole.LEADER) {
        throw new AeronError(
          'ANSWERS_CHANGED',
          `this member refuses to serve: in its replay at log position ${logPosition}, ${problem}. The log and the snapshots are ` +
            `intact. ${HOW_TO_STATE}`,
        );
      }
      aeron.context.platform.files.makeDirectories(this.#directory.clusterDir);
      this.#directory.replace('guessed-sbe-rules', GUESS);
      this.#hasGuessed = true;
    }
    this.#warn(`${problem}, so this member refuses the value, like 0.5.0. ${HOW_TO_STATE}`);
    return GUESS;
  }

  /**
   * The consensus module may learn the rules from another member at any time.
   * @param isPaced false if a guess or a refusal depends on it
   */
  #read(isPaced: boolean): IdentityRecord['sbe'] {
    const nowMs = this.#cluster.aeron.context.platform.clock.epochTimeMs();
    if (this.#recorded === undefined && (!isPaced || Math.abs(nowMs - this.#readMs) >= READ_INTERVAL_MS)) {
      this.#readMs = nowMs;
      this.#recorded = readIdentityRecord(this.#directory).sbe;
      this.#hasGuessed = this.#directory.has('guessed-sbe-rules');
    }
    return this.#recorded;
  }

  #warn(text: string): void {
    if (this.#isMember && !this.#warned.has(text)) {
      this.#warned.add(text);
      this.#cluster.errorHandler(new AeronEvent('CONFIGURATION', text));
    }
  }
}

/**
 * Wraps a service, so that `encode` and `dispatch` follow the rules of its cluster.
 * @param replayedDir for a tool or a copy: the cluster directory whose log it replays
 */
export function withSbeRules(service: ClusteredService, replayedDir?: string): ClusteredService {
  let choice: RuleChoice | undefined;
  const leave = (outer: ChooseRules | undefined): void => {
    sbeScope.choose = outer;
    if (choice?.refusal !== undefined) {
      throw choice.refusal;
    }
  };
  const scoped =
    <Given extends unknown[], Result>(
      callback: (...given: Given) => Result,
      chooser: 'choose' | 'chooseForSnapshot' = 'choose',
    ) =>
    (...given: Given): Result => {
      const outer = sbeScope.choose;
      sbeScope.choose = choice?.[chooser];
      try {
        return callback(...given);
      } finally {
        leave(outer);
      }
    };
  return {
    onStart(cluster, snapshotImage) {
      choice = new RuleChoice(cluster as ServiceCluster, replayedDir);
      return scoped(() => service.onStart?.(cluster, snapshotImage), 'chooseForSnapshot')();
    },
    // Does what `scoped` does, without allocating an array.
    onSessionMessage(session, timestamp, buffer, offset, length, header) {
      const outer = sbeScope.choose;
      sbeScope.choose = choice?.choose;
      try {
        return service.onSessionMessage(session, timestamp, buffer, offset, length, header);
      } finally {
        leave(outer);
      }
    },
    onSessionOpen: scoped((...given) => service.onSessionOpen?.(...given)),
    onSessionClose: scoped((...given) => service.onSessionClose?.(...given)),
    onTimerEvent: scoped((...given) => service.onTimerEvent?.(...given)),
    onTakeSnapshot: scoped((publication) => service.onTakeSnapshot?.(publication), 'chooseForSnapshot'),
    onNewLeadershipTermEvent: scoped((term) => service.onNewLeadershipTermEvent?.(term)),
    onRoleChange: scoped((role) => service.onRoleChange?.(role)),
    onTerminate: (cluster) => service.onTerminate?.(cluster),
    ...(service.doBackgroundWork && { doBackgroundWork: scoped((nowNs) => service.doBackgroundWork!(nowNs)) }),
  };
}
