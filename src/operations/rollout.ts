import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { AeronError, messageOf, printable } from '../agrona/internal.ts';
import { callerOf } from '../kit/client/mod.ts';
import { type Release, readRelease } from '../kit/code/release/mod.ts';
import { checkNames, type Duration, durationMs, type Service, versionsOf } from '../kit/definition/mod.ts';
import { hashOf, type ServiceFacts } from '../kit/encoding/mod.ts';
import { nameOfRelease } from '../kit/host/mod.ts';
import { connect } from '../kit/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { ClusterHealth } from './cluster-health.ts';
import { type AdminOptions, parseAddresses } from './connection.ts';
import { releasesWith } from './deploy.ts';
import { lockDirectory } from './lock-directory.ts';
import { withClient } from './reviewed-deploy.ts';

const POLL_MS = 100;
/** The time after which a rollout says what it waits for. */
const QUIET_MS = 2000;
/** The time that a member gets after catching up to compare its digests with those of the others. */
const COMPARISON_MS = 1500;

export interface RolloutOptions {
  /** Restarts a member with the new program. The rollout then waits until the old process has exited. */
  readonly replace: (member: { id: number; host: string; isLeader: boolean }) => unknown;
  /** The new version, which must be able to take over from the active one, and be active in the end. */
  readonly service?: Service | undefined;
  /** In place of `service`: the path of the release with which the members are restarted. It must be active in the end. */
  readonly release?: string | undefined;
  /** Called before the first member is replaced. If it throws, none is. */
  readonly preflight?: (() => unknown) | undefined;
  /** The limit for each wait; 10 minutes by default. */
  readonly timeout?: Duration | undefined;
  /** Called with a sentence for each step. */
  readonly onProgress?: (text: string) => void;
}

export async function rollOut(admin: AdminOptions, options: RolloutOptions): Promise<void> {
  checkNames('rollout', options, {
    replace: true,
    service: true,
    release: true,
    preflight: true,
    timeout: true,
    onProgress: true,
  });
  const unlock = lock(String(admin.members));
  try {
    await using health = await ClusterHealth.open(admin);
    await new Rollout(admin, health, options).run(options);
  } finally {
    unlock();
  }
}

class Rollout {
  readonly #admin: AdminOptions;
  readonly #health: ClusterHealth;
  readonly #timeoutMs: number;
  readonly #report: (text: string) => void;
  readonly #replaced: number[] = [];

  constructor(admin: AdminOptions, health: ClusterHealth, { timeout = '10m', onProgress = () => {} }: RolloutOptions) {
    this.#admin = admin;
    this.#health = health;
    this.#timeoutMs = durationMs(timeout);
    this.#report = onProgress;
  }

  async run({ service: wanted, release: file, preflight, replace }: RolloutOptions): Promise<void> {
    const release = file === undefined ? undefined : readRelease(file, nativePlatform().files);
    this.#report(`All members have the log, and member ${await this.#untilHealthy()} leads.`);
    const initial = await this.#facts(() => undefined);
    if (wanted !== undefined && !isDue(wanted, initial)) {
      this.#report(`Version ${wanted.version} of service '${wanted.name}' is active already.`);
      return;
    }
    if (release !== undefined && release.name !== initial.service) {
      throw this.#stop(`the cluster runs the service '${initial.service}', and the release has '${release.name}'`);
    }
    await preflight?.();
    const left = () => [...this.#health.members.keys()].filter((id) => !this.#replaced.includes(id));
    for (let leader = await this.#untilHealthy(); left().length > 0; ) {
      const id = left().find((each) => each !== leader) ?? leader;
      await this.#replace(id, id === leader, replace);
      leader = await this.#untilHealthy();
      this.#replaced.push(id);
      this.#report(`Member ${id} has caught up.`);
      await this.#compare();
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
    if (release !== undefined) {
      return this.#confirm(release);
    }
    if (version !== initial.version) {
      await this.#compare();
    }
    this.#report(`Version ${version} of service '${service}' is active.`);
  }

  async #confirm({ hash, name }: Release): Promise<void> {
    await this.#compare();
    const [active] = await withClient(this.#admin, releasesWith);
    // The cluster may run the same program from another file: an earlier build, or one with its rules.
    const { release } = await this.#facts(() => undefined);
    if (active === undefined || (active.hash !== hash && release?.image !== hash)) {
      throw this.#stop(
        `${nameOfRelease(hash)} is not active: the members were started with another file, or a deploy has replaced this one`,
      );
    }
    const same = active.hash === hash ? '' : `, which has the code of ${nameOfRelease(hash)}`;
    this.#report(`Service '${name}' runs ${nameOfRelease(active.hash)}${same}.`);
  }

  async #replace(id: number, isLeader: boolean, replace: RolloutOptions['replace']): Promise<void> {
    const endpoint = this.#health.members.get(id)!;
    try {
      await replace({ id, host: endpoint.replace(/:\d+$/, ''), isLeader });
    } catch (cause) {
      throw this.#stop(messageOf(cause), { cause });
    }
    await this.#until(async () =>
      (await this.#health.isSameProcess(endpoint)) ? `the old process of member ${id} has not exited` : undefined,
    );
  }

  /** Waits until all members have the log, and returns their leader. */
  async #untilHealthy(): Promise<number> {
    let leader = 0;
    await this.#until(async () => {
      const health = await this.#health.check();
      leader = health.problem === undefined ? health.leaderMemberId : leader;
      return health.problem;
    });
    return leader;
  }

  async #compare(): Promise<void> {
    await setTimeout(COMPARISON_MS, undefined, { signal: this.#admin.signal });
    await this.#facts(() => undefined);
  }

  /** Returns the first description of the service that gives no reason to wait. Stops if members have diverged. */
  async #facts(reasonToWait: (facts: ServiceFacts) => string | undefined): Promise<ServiceFacts> {
    const { members, credentials, credentialsSupplier, signal } = this.#admin;
    await using client = await connect<Service>({
      members: parseAddresses(members).map(({ ingress }) => ingress),
      name: 'aeron rollout',
      giveUpAfter: this.#timeoutMs,
      ...(signal && { signal }),
      credentials,
      ...(credentialsSupplier && { credentialsSupplier }),
    });
    const caller = callerOf(client);
    await this.#until(async () => {
      const { divergence } = caller.latestFacts!;
      if (divergence !== undefined) {
        throw this.#stop(`the members have diverged (see docs/operate/divergence.md): ${divergence}`);
      }
      caller.askForFacts();
      return reasonToWait(caller.latestFacts!);
    });
    return caller.latestFacts!;
  }

  /** Waits until there is no reason to, and reports each reason that lasts. */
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
        this.#report(`Waiting: ${printable(reason)}.`);
      }
      await setTimeout(POLL_MS, undefined, { signal: this.#admin.signal });
    }
  }

  #stop(reason: string, options?: ErrorOptions): AeronError {
    return new AeronError(
      'ROLLOUT_STOPPED',
      `${printable(reason)}. Members replaced: ${this.#replaced.join(', ') || 'none'}. Fix the cause and run the rollout ` +
        'again, or roll back to the old program',
      options,
    );
  }
}

/**
 * Returns whether a version has still to be rolled out.
 * @throws AeronError ROLLOUT_STOPPED if it cannot take over from the active one
 */
function isDue(wanted: Service, { service, version }: ServiceFacts): boolean {
  if (service !== wanted.name) {
    throw new AeronError(
      'ROLLOUT_STOPPED',
      `the cluster runs the service '${printable(service)}', and --service has '${wanted.name}'`,
    );
  }
  if (!versionsOf(wanted).some((each) => each.version === version)) {
    throw new AeronError(
      'ROLLOUT_STOPPED',
      `version ${version} of service '${service}' is active, and --service has version ${wanted.version}` +
        (wanted.version < version
          ? '; rollback is not possible after the switch, so release a later version'
          : ` without that one; add the definition of version ${version} to it, as 'previous'`),
    );
  }
  return version !== wanted.version;
}

/** Refuses a second rollout for the same members on this machine. Returns a function that allows the next one. */
function lock(members: string): () => void {
  const directory = join(tmpdir(), `aeron-rollout-${process.getuid?.()}-${(hashOf(members, 0) >>> 0).toString(16)}`);
  try {
    const unlock = lockDirectory(directory);
    return () => {
      unlock();
      rmSync(directory, { recursive: true, force: true });
    };
  } catch (error) {
    throw AeronError.hasCode(error, 'ACTIVE_MARK_FILE')
      ? new AeronError(
          'ROLLOUT_STOPPED',
          `another rollout for ${members} is running: ${(error as Error).message.split(';')[0]}`,
        )
      : error;
  }
}
