import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { messageOf, printable } from '../../agrona/internal.ts';
import { isReleaseFile } from '../../kit/code/release/mod.ts';
import { type When, whatIf } from '../../kit/history/mod.ts';
import {
  type AdminOptions,
  ClusterAdmin,
  ClusterHealth,
  kitServiceIn,
  type RolloutOptions,
} from '../../operations/internal.ts';
import { MAX_TIMER_MS } from '../../platform/native/internal.ts';
import { type AdminLine, adminOptionsOf } from '../admin-options.ts';
import { UsageError } from '../arguments.ts';
import { differenceLines, note, printLines } from '../output/history-output.ts';
import { DEV } from '../targets/target.ts';

const MAX_LISTED_CALLS = 20;
const HOUR_MS = 3_600_000;

type Line = AdminLine<{
  replace: string;
  service: string;
  replay: string;
  from: When;
  timeout: number;
  check: boolean;
}>;

/** `aeron rollout <members>`: replaces the members of a service of the kit one by one. */
export async function rollout(line: Line): Promise<number> {
  const { replace, service, replay, from, timeout = 600_000, check } = line.flags;
  if (line.words.length !== 1) {
    throw new UsageError(
      "needs the members of the cluster, as in: aeron rollout a:9000,b:9000,c:9000 --replace 'ssh {host} sudo systemctl restart ledger'",
    );
  }
  if (check && (replace ?? service ?? replay ?? from ?? line.flags.timeout) !== undefined) {
    throw new UsageError('--check only inspects the members, and takes no other flag');
  }
  if ((replay !== undefined && service === undefined) || (from !== undefined && replay === undefined)) {
    throw new UsageError('--from needs --replay, and --replay needs --service, the module with the new version');
  }
  // After a forgotten --target, --replace would restart real members while this watches the dev cluster.
  if (!check && line.target?.name === DEV) {
    throw new UsageError('`aeron dev` restarts its own members; name another cluster with --target, or by its members');
  }
  const options = await adminOptionsOf(line);
  if (check) {
    return checkMembers(options);
  }
  await new ClusterAdmin(options).rollout({
    replace: replaceWith(replace, Math.min(timeout, MAX_TIMER_MS), options.signal),
    ...(service !== undefined &&
      (isReleaseFile(service) ? { release: service } : { service: await kitServiceIn(service) })),
    preflight: () =>
      replay !== undefined &&
      compareResults(replay, service!, from ?? { timeMs: Date.now() - HOUR_MS }, options.signal),
    timeout,
    onProgress: console.log,
  });
  return 0;
}

/** `--check`. @throws UsageError unless a member may be restarted now */
async function checkMembers(options: AdminOptions): Promise<number> {
  await using members = await ClusterHealth.open(options);
  const health = await members.check();
  if (health.problem !== undefined) {
    throw new UsageError(health.problem);
  }
  const skip = (error: unknown): undefined => {
    options.signal?.throwIfAborted();
    note(`Divergence was not checked, because no kit service answered: ${messageOf(error)}`);
  };
  const divergence = members.isPlain ? undefined : await ClusterHealth.divergence(options).catch(skip);
  if (divergence !== undefined) {
    throw new UsageError(`the members have diverged (see docs/operate/divergence.md): ${printable(divergence)}`);
  }
  console.log(`All members have the log, and member ${health.leaderMemberId} leads.`);
  return 0;
}

/** Lets a shell command, or else the user, replace a member. */
function replaceWith(template: string | undefined, timeout: number, signal: AbortSignal): RolloutOptions['replace'] {
  return async ({ id, host, isLeader }) => {
    // The name may come from the cluster, and goes into a shell command.
    if (!/^[\w[][\w.:%\]-]*$/.test(host)) {
      throw new Error(`'${host}' of member ${id} is not a host name`);
    }
    const role = isLeader ? 'the leader' : 'a follower';
    if (template === undefined) {
      console.log(`Replace member ${id} on ${host} now, ${role}.`);
      return;
    }
    const command = template.replaceAll('{member}', String(id)).replaceAll('{host}', host);
    console.log(`Replacing member ${id}, ${role}: ${command}`);
    const [code, killedBy] = await once(spawn(command, { shell: true, stdio: 'inherit', signal, timeout }), 'exit');
    if (code !== 0) {
      throw new Error(`the command for member ${id} failed with ${killedBy ?? `exit code ${code}`}`);
    }
  };
}

/** Replays part of the real log with the new version. @throws UsageError if a result differs */
async function compareResults(directory: string, other: string, from: When, signal: AbortSignal): Promise<void> {
  const options = { other, from, answersOnly: true, limit: MAX_LISTED_CALLS, signal };
  const { callCount, differentCallCount, calls, warnings } = await whatIf({ directory }, options);
  warnings.forEach(note);
  printLines(calls.flatMap(differenceLines));
  console.log(
    `The migration succeeded. ${differentCallCount} of ${callCount} replayed calls returned a different result.`,
  );
  if (differentCallCount > 0) {
    throw new UsageError('no member was replaced. If these results are intended, omit --replay');
  }
}
