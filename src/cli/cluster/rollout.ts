import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { AeronError, printable } from '../../agrona/internal.ts';
import { callerOf } from '../../kit/client/mod.ts';
import { type Duration, durationMs, type Service, versionsOf } from '../../kit/definition/mod.ts';
import { hashOf, type ServiceFacts } from '../../kit/encoding/mod.ts';
import { whatIf } from '../../kit/history/mod.ts';
import { connect } from '../../kit/mod.ts';
import { ownDirectory, ShutdownSignalBarrier } from '../../launch/internal.ts';
import { MAX_TIMER_MS } from '../../platform/native/internal.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import { MemberLogs } from '../member-logs.ts';
import { parseMoment } from '../moments.ts';
import { note, printLines } from '../output/history-output.ts';
import { linesOf } from '../service/what-if.ts';
import { consensusEndpoints } from './backup.ts';
import { definitionIn } from './verify-determinism.ts';

const POLL_MS = 100;
/** The time after which a rollout says what it waits for. */
const QUIET_MS = 2000;
const MAX_LISTED_CALLS = 20;

/** `aeron rollout <members>`: replaces the members of a service of the kit one by one. */
export async function rollout({ flags, words }: CommandLine): Promise<number> {
  if (words.length !== 1) {
    throw new UsageError(
      "needs the members of the cluster, as in: aeron rollout a:9000,b:9000,c:9000 --replace 'ssh {host} sudo systemctl restart ledger'",
    );
  }
  const members = words[0]!.split(',');
  const endpoints = members.flatMap(consensusEndpoints);
  const isCheck = flags.has('--check');
  if (isCheck && flags.size > 1) {
    throw new UsageError('--check only looks at the members, and takes no other flag');
  }
  if ((flags.has('--replay') && !flags.has('--service')) || (flags.has('--from') && !flags.has('--replay'))) {
    throw new UsageError('--from needs --replay, and --replay needs --service, the module with the new version');
  }
  const timeoutMs = durationMs((flags.get('--timeout') ?? '10m') as Duration);
  const wanted = await definitionOf(flags.get('--service'));
  const barrier = new ShutdownSignalBarrier();
  const { abortSignal: signal } = barrier;
  let unlock = () => {};
  try {
    unlock = isCheck ? unlock : lock(words[0]!);
    await using logs = await MemberLogs.open(endpoints, signal);
    if (isCheck) {
      const look = await logs.look();
      if (look.doubt !== undefined) {
        throw new UsageError(look.doubt);
      }
      sayWell(logs.idOf(look.leader));
    } else {
      await new Rollout(members, logs, timeoutMs, signal).run(wanted, flags);
    }
    return 0;
  } catch (error) {
    if (!signal.aborted) {
      throw error;
    }
    console.error('The rollout was stopped. You can start it again, or go back with the old program.');
    return 1;
  } finally {
    unlock();
    barrier.release();
  }
}

class Rollout {
  readonly #members: readonly string[];
  readonly #logs: MemberLogs;
  readonly #timeoutMs: number;
  readonly #signal: AbortSignal;
  readonly #replaced: number[] = [];

  constructor(members: readonly string[], logs: MemberLogs, timeoutMs: number, signal: AbortSignal) {
    this.#members = members;
    this.#logs = logs;
    this.#timeoutMs = timeoutMs;
    this.#signal = signal;
  }

  /** @param wanted the new version, if the user has named it */
  async run(wanted: Service | undefined, flags: CommandLine['flags']): Promise<void> {
    sayWell(this.#logs.idOf(await this.#untilWell()));
    if (wanted !== undefined && !isDue(wanted, await this.#facts(() => undefined))) {
      console.log(`Version ${wanted.version} of service '${wanted.name}' is active already.`);
      return;
    }
    if (flags.has('--replay')) {
      await replay(flags, this.#signal);
    }
    let leader = await this.#untilWell();
    while (this.#replaced.length < this.#members.length) {
      const left = [...this.#members.keys()].filter((each) => !this.#replaced.includes(each));
      const member = left.find((each) => each !== leader) ?? leader;
      await this.#replace(member, member === leader ? 'the leader' : 'a follower', flags.get('--replace'));
      leader = await this.#untilWell();
      this.#replaced.push(member);
      console.log(`Member ${this.#logs.idOf(member)} has caught up.`);
    }
    const { service, version, upgrade } = await this.#facts(({ upgrade }) =>
      upgrade?.stage === 'stuck' ? undefined : upgrade?.reason,
    );
    if (upgrade !== undefined) {
      throw this.#stop(`service '${service}' stays at version ${version}: ${upgrade.reason}`);
    }
    if (wanted !== undefined && version !== wanted.version) {
      throw this.#stop(
        `service '${service}' has version ${version}, and its leader has no later one: install version ${wanted.version} on all members`,
      );
    }
    console.log(`Version ${version} of service '${service}' is active.`);
  }

  /** Lets the command, or the user, replace a member, and waits until its old process has ended. */
  async #replace(member: number, role: string, template: string | undefined): Promise<void> {
    const host = this.#members[member]!.replace(/:\d+$/, '');
    const id = this.#logs.idOf(member);
    if (template === undefined) {
      console.log(`Replace member ${id} on ${host} now, ${role}.`);
    } else {
      const command = template.replaceAll('{member}', String(id)).replaceAll('{host}', host);
      console.log(`Replacing member ${id}, ${role}: ${command}`);
      const timeout = Math.min(this.#timeoutMs, MAX_TIMER_MS);
      const options = { shell: true, stdio: 'inherit', signal: this.#signal, timeout } as const;
      const [code, signal] = await once(spawn(command, options), 'exit');
      if (code !== 0) {
        throw this.#stop(`the command for member ${id} has ended with ${signal ?? `exit code ${code}`}`);
      }
    }
    await this.#until(async () =>
      (await this.#logs.isSameProcess(member)) ? `the old process of member ${id} has not ended` : undefined,
    );
  }

  /** Waits until all members have the log, and returns their leader. */
  async #untilWell(): Promise<number> {
    let leader = 0;
    await this.#until(async () => {
      const look = await this.#logs.look();
      leader = look.doubt === undefined ? look.leader : leader;
      return look.doubt;
    });
    return leader;
  }

  /** Returns the first description of the service that gives no reason to wait. */
  async #facts(reasonToWait: (facts: ServiceFacts) => string | undefined): Promise<ServiceFacts> {
    await using client = await connect<Service>({
      members: this.#members,
      name: 'aeron rollout',
      giveUpAfter: this.#timeoutMs,
      signal: this.#signal,
    });
    const caller = callerOf(client);
    await this.#until(async () => {
      caller.askForFacts();
      return reasonToWait(caller.latestFacts!);
    });
    return caller.latestFacts!;
  }

  /** Waits until there is no reason to, and prints each reason that lasts. */
  async #until(reasonToWait: () => Promise<string | undefined>): Promise<void> {
    const startMs = performance.now();
    let told: string | undefined;
    for (let reason = await reasonToWait(); reason !== undefined; reason = await reasonToWait()) {
      const waitedMs = performance.now() - startMs;
      if (waitedMs >= this.#timeoutMs) {
        throw this.#stop(`after ${this.#timeoutMs / 1000} s (--timeout), ${reason}`);
      }
      if (reason !== told && waitedMs >= QUIET_MS) {
        told = reason;
        console.log(`Waiting: ${printable(reason)}.`);
      }
      await setTimeout(POLL_MS, undefined, { signal: this.#signal });
    }
  }

  #stop(reason: string): UsageError {
    return new UsageError(
      `${printable(reason)}. Members replaced: ${this.#replaced.map((member) => this.#logs.idOf(member)).join(', ') || 'none'}. Correct that and start the rollout again, or go ` +
        'back with the old program',
    );
  }
}

function sayWell(leader: number): void {
  console.log(`All members have the log, and member ${leader} leads.`);
}

async function definitionOf(module: string | undefined): Promise<Service | undefined> {
  const definition = module === undefined ? undefined : await definitionIn(module);
  if (module !== undefined && definition === undefined) {
    throw new UsageError(
      `--service ${module} has no named export of defineService(); name the module of the new version`,
    );
  }
  return definition;
}

/**
 * Returns whether a version has still to be rolled out.
 * @throws UsageError if it cannot take over from the active one
 */
function isDue(wanted: Service, { service, version }: ServiceFacts): boolean {
  if (service !== wanted.name) {
    throw new UsageError(`the cluster runs the service '${printable(service)}', and --service has '${wanted.name}'`);
  }
  if (!versionsOf(wanted).some((each) => each.version === version)) {
    throw new UsageError(
      `version ${version} of service '${service}' is active, and --service has version ${wanted.version}` +
        (wanted.version < version
          ? '; there is no way back after a switch, so release a later version'
          : ` without that one; add the definition of version ${version} to it, as 'previous'`),
    );
  }
  return version !== wanted.version;
}

/** Applies a stretch of the real log to the new version. @throws UsageError if it would answer a call otherwise */
async function replay(flags: CommandLine['flags'], signal: AbortSignal): Promise<void> {
  const { callCount, differentCallCount, calls, warnings } = await whatIf(
    { directory: flags.get('--replay')! },
    {
      other: flags.get('--service')!,
      from: parseMoment('--from', flags.get('--from') ?? '1h'),
      answersOnly: true,
      limit: MAX_LISTED_CALLS,
      signal,
    },
  );
  warnings.forEach(note);
  printLines(calls.flatMap(linesOf));
  console.log(`The new version migrates the state, and answers ${differentCallCount} of ${callCount} calls otherwise.`);
  if (differentCallCount > 0) {
    throw new UsageError('no member was replaced. If these answers are intended, leave out --replay');
  }
}

/** Refuses a second rollout for the same members on this machine. Returns a function that allows the next one. */
function lock(members: string): () => void {
  const directory = join(tmpdir(), `aeron-rollout-${process.getuid?.()}-${(hashOf(members, 0) >>> 0).toString(16)}`);
  try {
    ownDirectory(directory, []);
  } catch (error) {
    throw AeronError.hasCode(error, 'ACTIVE_MARK_FILE')
      ? new UsageError(`another rollout for ${members} is running: ${(error as Error).message.split(';')[0]}`)
      : error;
  }
  return () => rmSync(directory, { recursive: true, force: true });
}
