import type { Report } from '../../threads/mod.ts';
import { hashOf } from '../encoding/mod.ts';
import { NO_VALUE } from '../state/mod.ts';
import { type AppliedCall, BRIEF, changeOf } from './applied-call.ts';
import type { Code } from './code.ts';
import { compare } from './differences.ts';
import type { MemberLog } from './member-log.ts';
import { Replay } from './replay.ts';
import type { CallDifference, Change, WhatIf, WhatIfOptions, WhatIfProgress } from './results.ts';
import { SHORT } from './show-value.ts';
import { Hidden } from './values.ts';
import { WatchedService } from './watched-service.ts';

/** What a version has done in a call. */
interface Effect {
  readonly call: AppliedCall;
  /** A hash of the answer, and of the values that the call leaves. The order in which it has written them does not count. */
  readonly hash: number;
}

/**
 * Applies a part of a log to two versions of a service side by side. The other one starts from the state that the original
 * has at the beginning of that part.
 * @throws as `MemberLog.resolve` and `Replay`
 */
export function compareVersions(
  log: MemberLog,
  [original, other]: readonly [Code, Code],
  options: WhatIfOptions,
  report: Report<WhatIfProgress>,
): WhatIf {
  const { limit = 100, answersOnly = false } = options;
  const { from, to, warnings } = log.resolve(options);
  const { values } = original;
  values.add(other.values);
  using replay = new Replay(log, original, from.position);
  const start = replay.position;
  const calls: CallDifference[] = [];
  let reported = 0;
  const onStep = () =>
    report(() => {
      const fresh = calls.slice(reported);
      reported = calls.length;
      return { done: replay.position - start, total: to.position - start, calls: fresh };
    });
  replay.advance(from.position, onStep);

  const second = new WatchedService({ ...other, service: { ...other.service, previous: undefined }, values });
  second.takeOver(replay.service);
  const { migrate } = replay.service.kit.core.service;
  const step = Object.keys(migrate).find((version) => Number(version) >= other.service.version);
  if (step !== undefined) {
    warnings.push(
      `The other code has version ${other.service.version}, but was given a state that migrate[${step}] has converted, so its results may be meaningless.`,
    );
  }
  const known = answersOnly ? replay.service : undefined;
  const [was, wouldBe] = [effectsOf(replay.service, known), effectsOf(second, known)];
  let callCount = 0;
  let differentCallCount = 0;
  replay.second = second;
  replay.afterEntry = () => {
    for (let index = 0; index < Math.max(was.length, wouldBe.length); index++) {
      const [a, b] = [was[index], wouldBe[index]];
      callCount++;
      if (a?.hash !== b?.hash && differentCallCount++ < limit) {
        calls.push({ ...(a && { was: a.call.describe() }), ...(b && { wouldBe: b.call.describe() }) });
      }
    }
    was.length = 0;
    wouldBe.length = 0;
  };
  replay.advance(to.position, onStep);

  const changes: Change[] = [];
  let differentValueCount = 0;
  if (!answersOnly) {
    compare(values, '', replay.service.state, second.state, (path, before, after) => {
      if (differentValueCount++ < limit) {
        changes.push(changeOf(values, path, before, after, SHORT));
      }
    });
  }
  return {
    from,
    to,
    callCount,
    differentCallCount,
    calls,
    differentValueCount,
    values: changes,
    warnings: [...original.warnings, ...warnings],
  };
}

/**
 * Returns a list to which a service adds the effects of its calls.
 * @param original if it is given, only the answers count, of timers and of the commands that it has
 */
function effectsOf(service: WatchedService, original: WatchedService | undefined): Effect[] {
  const effects: Effect[] = [];
  let changesHash = 0;
  service.watcher = {
    path: undefined,
    detail: BRIEF,
    onChange(path, _before, after) {
      const value = after instanceof Hidden ? after.value : after;
      changesHash = (changesHash + (value === NO_VALUE ? hashOf(path, 1) : hashOf(value, hashOf(path, 0)))) | 0;
    },
    onCall(call) {
      const { name, caller, outcome } = call.facts;
      if (original === undefined) {
        effects.push({ call, hash: hashOf(outcome, changesHash) });
      } else if (caller === undefined || original.hasCommand(name)) {
        effects.push({ call, hash: hashOf(outcome, 0) });
      }
      changesHash = 0;
    },
  };
  return effects;
}
