import { messageOf } from '../../agrona/internal.ts';
import { unguarded } from '../../platform/guard/mod.ts';
import type { Report } from '../../threads/mod.ts';
import { hasNewestRules } from '../encoding/mod.ts';
import type { ServiceCore } from '../host/mod.ts';
import { changeOf } from './applied-call.ts';
import type { Code } from './code.ts';
import { compare } from './differences.ts';
import type { MemberLog } from './member-log.ts';
import { Replay, type SecondService } from './replay.ts';
import type { Change, NewRules, NewRulesOptions, Progress, RuleMigration } from './results.ts';
import { RuleDifferences } from './rule-differences.ts';
import { SHORT } from './show-value.ts';
import { WatchedService } from './watched-service.ts';

/** The bytes of state that may be copied: at first, and for each byte of the log. So copies cannot dominate a long replay. */
const FIRST_ALLOWANCE = 1024 ** 3;
const ALLOWANCE_PER_BYTE = 20;

/**
 * Applies a part of a log by its own rules and by the newest ones, side by side.
 * @throws as `MemberLog.resolve` and `Replay`
 */
export function compareRules(log: MemberLog, code: Code, options: NewRulesOptions, report: Report<Progress>): NewRules {
  const { from, to, warnings } = log.resolve(options);
  using replay = new Replay(log, code, from.position);
  const start = replay.position;
  const onStep = (): void => report(() => ({ done: replay.position - start, total: to.position - start }));
  replay.advance(from.position, onStep);
  const twin = new Twin(replay.service, code, options.limit ?? 3);
  replay.second = twin;
  replay.advance(to.position, onStep);
  twin.differences.listEarlyTimers();
  const { callCount, uncomparedCount, handlers } = twin.differences;
  if (uncomparedCount > 0) {
    warnings.push(
      `${uncomparedCount} calls were not compared, because they follow a difference or a change of the code too closely. ` +
        'A shorter range, with --from and --to, compares more of them.',
    );
  }
  return {
    from,
    to,
    hasNewRules: hasNewestRules(replay.service.kit.format),
    callCount,
    uncomparedCount,
    handlers,
    migrations: twin.migrations,
    warnings: [...code.warnings, ...warnings],
  };
}

/**
 * A copy of a service under the newest rules. After a difference it returns to the real state, so that the calls that follow are
 * judged by what they really found. It keeps only its own idempotency keys, which the real state may have forgotten.
 */
class Twin implements SecondService {
  readonly differences: RuleDifferences;
  readonly migrations: RuleMigration[] = [];
  readonly #original: WatchedService;
  readonly #code: Code;
  readonly #limit: number;
  /** Undefined when the log has the newest rules itself. */
  #copy: WatchedService | undefined;
  /** The original at the time of the last copy. */
  #source!: { readonly core: ServiceCore; readonly format: number; readonly isNew: boolean };
  #allowance: number = FIRST_ALLOWANCE;

  constructor(original: WatchedService, code: Code, limit: number) {
    this.#original = original;
    this.#code = code;
    this.#limit = limit;
    this.differences = new RuleDifferences(original, code.values, limit);
    this.#reset();
  }

  onTerm(nowMs: number): void {
    this.#copy?.onTerm(nowMs);
  }

  onSessionMessage(...message: Parameters<SecondService['onSessionMessage']>): void {
    this.#allowance += ALLOWANCE_PER_BYTE * message[4];
    this.#apply((copy) => copy.onSessionMessage(...message), true);
  }

  onTimerEvent(correlationId: bigint, timestamp: bigint): void {
    this.#apply((copy) => copy.onTimerEvent(correlationId, timestamp), false);
  }

  #apply(entry: (copy: WatchedService) => void, isMessage: boolean): void {
    const { differences } = this;
    const copy = this.#copy;
    if (copy === undefined) {
      return;
    }
    const { core, format, cluster } = this.#original.kit;
    const before = copy.kit.core;
    const isSwitch = core !== this.#source.core;
    const isDeploy = isSwitch && !this.#source.isNew && before.pausedAt !== 0 && differences.isInStep;
    differences.isInMessage = isMessage;
    try {
      entry(copy);
      if (isDeploy && copy.kit.core !== before) {
        this.#compareMigration(copy, cluster.logPosition);
      }
    } catch (error) {
      differences.hasDiverged = true;
      if (isDeploy) {
        const { version } = core.service;
        this.migrations.push({ position: cluster.logPosition, version, count: 0, values: [], error: messageOf(error) });
      }
    }
    differences.hasDiverged ||= isSwitch;
    differences.endEntry();
    const isOutdated = isSwitch || format !== this.#source.format || this.#source.isNew;
    if (isOutdated || (differences.hasDiverged && this.#allowance > 0)) {
      this.#reset();
    }
  }

  #compareMigration(copy: WatchedService, position: number): void {
    const { values } = this.#code;
    const changes: Change[] = [];
    let count = 0;
    compare(values, '', this.#original.state, copy.state, (path, before, after) => {
      if (count++ < this.#limit) {
        changes.push(changeOf(values, path, before, after, SHORT));
      }
    });
    if (count > 0) {
      this.migrations.push({ position, version: copy.kit.version, count, values: changes });
    }
  }

  #reset(): void {
    const { core, format, upgrade } = this.#original.kit;
    const keys = this.#copy?.kit.core.keys;
    this.#source = { core, format, isNew: upgrade.isNew };
    this.#copy = undefined;
    if (!hasNewestRules(format)) {
      const copy = new WatchedService(this.#code);
      this.#allowance -= unguarded(() => copy.takeOverWithNewestRules(this.#original));
      if (keys !== undefined && core.rules.packedKeys) {
        copy.kit.core.keys.packed = keys.packed;
        copy.kit.core.keys.outages = keys.outages;
      }
      this.#copy = copy;
    }
    this.differences.continueWith(this.#copy);
  }
}
