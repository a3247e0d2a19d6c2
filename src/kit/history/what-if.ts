import type { Report } from '../../launch/internal.ts';
import { hashOf } from '../encoding/mod.ts';
import { NO_VALUE } from '../state/mod.ts';
import type { Code } from './code.ts';
import { compare } from './differences.ts';
import type { MemberLog } from './member-log.ts';
import { Replay } from './replay.ts';
import type { Call, CallDifference, Change, WhatIf, WhatIfOptions, WhatIfProgress } from './results.ts';
import { SHORT } from './show-value.ts';
import { Hidden, Values } from './values.ts';
import { type AppliedCall, changeOf, WatchedService } from './watched-service.ts';

const MAX_CHANGES = 20;

/** What a version has done in a call. */
interface Effect {
  readonly hash: number;
  /** Undefined when enough differences are listed, or the call is known to be the same. */
  readonly call: Call | undefined;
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
  const { limit = 100 } = options;
  const { from, to, warnings } = log.resolve(options);
  const values = new Values([original.service, other.service], original.values.withData);
  using replay = new Replay(log, { ...original, values }, from.position);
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

  const second = new WatchedService({ ...other, values });
  second.takeOver(replay.service);
  const [was, wouldBe]: [Effect[], Effect[]] = [[], []];
  const effectOf = (applied: AppliedCall, known?: Effect): Effect => {
    const hash = hashOfCall(applied);
    return {
      hash,
      call: calls.length < limit && hash !== known?.hash ? applied.describe(MAX_CHANGES, SHORT) : undefined,
    };
  };
  let callCount = 0;
  let differentCallCount = 0;
  replay.service.watcher = { path: undefined, onCall: (applied) => void was.push(effectOf(applied)) };
  second.watcher = { path: undefined, onCall: (applied) => void wouldBe.push(effectOf(applied, was[applied.index])) };
  replay.second = second;
  replay.afterEntry = () => {
    for (let index = 0; index < Math.max(was.length, wouldBe.length); index++) {
      const [a, b] = [was[index], wouldBe[index]];
      callCount++;
      if (a?.hash !== b?.hash && differentCallCount++ < limit) {
        calls.push({ ...(a && { was: a.call! }), ...(b && { wouldBe: b.call! }) });
      }
    }
    was.length = 0;
    wouldBe.length = 0;
  };
  replay.advance(to.position, onStep);

  const changes: Change[] = [];
  let differentValueCount = 0;
  compare(values, '', replay.service.state, second.state, (path, before, after) => {
    if (differentValueCount++ < limit) {
      changes.push(changeOf(values, path, before, after, SHORT));
    }
  });
  return { from, to, callCount, differentCallCount, calls, differentValueCount, values: changes, warnings };
}

/** Hashes the answer of a call and the values that it leaves. The order in which it has written them does not count. */
function hashOfCall({ name, outcome, changes }: AppliedCall): number {
  let hash = hashOf(outcome, hashOf(name, 0));
  changes((path, _before, after) => {
    const value = after instanceof Hidden ? after.value : after;
    hash = (hash + (value === NO_VALUE ? hashOf(path, 1) : hashOf(value, hashOf(path, 0)))) | 0;
  });
  return hash;
}
