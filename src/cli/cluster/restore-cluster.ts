import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { printable } from '../../agrona/internal.ts';
import { restoreCluster as restore } from '../../deployment/mod.ts';
import { readRestoreKey } from '../../operations/internal.ts';
import { UsageError } from '../arguments.ts';
import { answerTo } from '../confirm.ts';
import { storeOf } from '../deployment/source.ts';
import { parseMoment } from '../moments.ts';
import { readProject } from '../targets/target.ts';
import { type DeploymentLine, planOfTarget, withDeployedTarget } from './deployed-target.ts';

const ABSOLUTE = /^(\d+|\d{4}-\d\d-\d\dT[\d:.]+(Z|[+-]\d\d:\d\d))$/;

type Line = DeploymentLine<Record<'until' | 'timeline' | 'key' | 'from', string> & { 'before-migration': boolean }>;

/** `aeron restore-cluster <format> --target <name>`. */
export function restoreCluster(line: Line): Promise<number> {
  const { until, timeline, from, yes, 'before-migration': beforeMigration } = line.flags;
  return withDeployedTarget('restore', line, async ({ name, target }, parts) => {
    const { root } = readProject();
    const store = from === undefined ? parts.source.store : storeOf(root, planOfTarget(from, '--from'));
    if (store === undefined) {
      throw new UsageError(
        `the target ${from ?? target} has no backup in a store; for a folder, use: npx aeron restore`,
      );
    }
    checkPoint(line.flags);
    const key = await readKey(root, line.flags.key);
    const moment = until === undefined ? undefined : parseMoment('--until', until);
    const end = until ?? (beforeMigration ? 'the last migration' : 'the latest call');
    console.log(
      `This stops ${name} on ${parts.runtime.location}, sets its data aside, and restores ${store.url} up to ${end}.`,
    );
    const refusal = 'nothing was changed; to confirm without a terminal, add --yes';
    if (!yes && (await answerTo(`Type '${target}' to continue: `, refusal, parts.operator.signal)) !== target) {
      throw new UsageError('nothing was changed');
    }
    await restore(parts, { store, key, timeline, beforeMigration, until: moment });
    const resume =
      line.words[0] === 'kubernetes'
        ? `kubectl exec --namespace ${name} member-0 -- sh -c 'aeron effects $MEMBERS resume'`
        : `npx aeron effects resume --target ${target}`;
    console.log(
      (from ?? target) === target
        ? `${name} is restored. If it has effects, they are paused: reconcile with your providers, then run: ${resume}`
        : `${name} is a copy of ${from}. If it has effects, they are paused. Resuming them would repeat those of ${from}.`,
    );
  });
}

function checkPoint({ until, timeline, 'before-migration': beforeMigration }: Line['flags']): void {
  if (until !== undefined && beforeMigration) {
    throw new UsageError('give either --until or --before-migration, not both');
  }
  if (until !== undefined && !ABSOLUTE.test(until)) {
    throw new UsageError(
      `--until ${printable(until)} must mean the same on every machine: give a log position, or a time such as 2026-12-24T17:30:00Z`,
    );
  }
  if (timeline !== undefined && !/^[\da-f-]+$/.test(timeline)) {
    throw new UsageError(`--timeline ${printable(timeline)} must be an id that a restore or the backup has printed`);
  }
}

/** Like npm, the generated script leaves the caller's directory in INIT_CWD. */
async function readKey(root: string, given: string | undefined): Promise<string> {
  const path = resolve(process.env['INIT_CWD'] ?? '.', given ?? join(root, 'credentials/backup/restore.key'));
  if (!existsSync(path)) {
    throw new UsageError(`there is no ${printable(path)}; name your copy of restore.key with --key`);
  }
  return (await readRestoreKey(path)).identity;
}
