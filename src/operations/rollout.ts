import { rmSync } from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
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
import { type LockResult, setRestartLock } from './restart-lock.ts';
import { withClient } from './reviewed-deploy.ts';
import { COMPARISON_MS, type RestartedCluster, restartInTurn, untilHealthy } from './rolling-restart.ts';
import { systemClock, type Waiter, waitUntil } from './waiter.ts';

/** How long the restart lock outlives a rollout that was killed. */
const LOCK_MS = 120_000;
const RENEWAL_INTERVAL_MS = 30_000;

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
    await using rollout = new Rollout(admin, health, options);
    await rollout.run(options);
  } finally {
    unlock();
  }
}

class Rollout implements AsyncDisposable {
  readonly #admin: AdminOptions;
  readonly #health: ClusterHealth;
  readonly #waiter: Waiter;
  readonly #report: (text: string) => void;
  readonly #replaced: number[] = [];
  #lockRequest: Promise<unknown> | undefined;
  #renewals: NodeJS.Timeout | undefined;

  constructor(admin: AdminOptions, health: ClusterHealth, { timeout = '10m', onProgress = () => {} }: RolloutOptions) {
    this.#admin = admin;
    this.#health = health;
    const timeoutMs = durationMs(timeout);
    const timedOut = (reason: string): Error => this.#stop(`after ${timeoutMs / 1000} s (--timeout), ${reason}`);
    this.#waiter = { clock: systemClock(admin.signal), timeoutMs, report: onProgress, timedOut };
    this.#report = onProgress;
  }

  async run({ service: wanted, release: file, preflight, replace }: RolloutOptions): Promise<void> {
    const release = file === undefined ? undefined : readRelease(file, nativePlatform().files);
    const { leaderMemberId } = await untilHealthy(this.#health, this.#waiter);
    if (this.#health.isPlain) {
      throw new AeronError(
        'ROLLOUT_STOPPED',
        'the cluster runs a ClusteredService, and a rollout needs a service of the kit. Use `up`, or restart the members ' +
          'one at a time, and wait for `aeron rollout --check` to pass between restarts',
      );
    }
    this.#report(`All members have the log, and member ${leaderMemberId} leads.`);
    const initial = await this.#facts(() => undefined);
    if (wanted !== undefined && !isDue(wanted, initial)) {
      this.#report(`Version ${wanted.version} of service '${wanted.name}' is active already.`);
      return;
    }
    if (release !== undefined && release.name !== initial.service) {
      throw this.#stop(`the cluster runs the service '${initial.service}', and the release has '${release.name}'`);
    }
    await this.#lock();
    await preflight?.();
    const left = () => [...this.#health.members.keys()].filter((id) => !this.#replaced.includes(id));
    const cluster: RestartedCluster = {
      lock: () => this.#lock(),
      survey: () => this.#health.survey(),
      restart: (id, isLeader) => this.#replace(id, isLeader, replace),
      verify: (id) => {
        this.#replaced.push(id);
        return this.#compare();
      },
    };
    // Members may be added meanwhile.
    while (left().length > 0) {
      await restartInTurn(cluster, left(), this.#waiter);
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

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#renewals);
    if (this.#lockRequest !== undefined) {
      // The lock expires anyway, so a failure must not hide the result.
      await this.#setLock(0, undefined).catch(() => {});
    }
  }

  async #lock(): Promise<boolean> {
    const renew = (): Promise<LockResult> => this.#setLock(LOCK_MS, this.#admin.signal);
    // If the lock is lost, the next turn finds out.
    this.#renewals ??= setInterval(() => renew().catch(() => {}), RENEWAL_INTERVAL_MS);
    const { isHeld, refusal } = await renew();
    if (refusal !== undefined) {
      throw this.#stop(refusal);
    }
    return isHeld;
  }

  /** Requests take turns, so that no renewal follows the release. */
  #setLock(durationMs: number, signal: AbortSignal | undefined): Promise<LockResult> {
    const holder = (hashOf(hostname() + lockDirectoryOf(String(this.#admin.members)), 0) >>> 0).toString(16);
    const request = { holder, title: `a rollout on ${hostname()} (process ${process.pid})`, durationMs };
    const result = Promise.resolve(this.#lockRequest).then(() =>
      setRestartLock({ ...this.#admin, signal }, request, this.#report, this.#health.members),
    );
    this.#lockRequest = result.catch(() => {});
    return result;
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
    await waitUntil(this.#waiter, async () =>
      (await this.#health.isSameProcess(endpoint)) ? `the old process of member ${id} has not exited` : undefined,
    );
  }

  async #compare(): Promise<void> {
    await this.#waiter.clock.sleep(COMPARISON_MS);
    await this.#facts(() => undefined);
  }

  /** Returns the first description of the service that gives no reason to wait. Stops if members have diverged. */
  async #facts(reasonToWait: (facts: ServiceFacts) => string | undefined): Promise<ServiceFacts> {
    const { members, credentials, credentialsSupplier, signal } = this.#admin;
    await using client = await connect<Service>({
      members: parseAddresses(members).map(({ ingress }) => ingress),
      name: 'aeron rollout',
      giveUpAfter: this.#waiter.timeoutMs,
      ...(signal && { signal }),
      credentials,
      ...(credentialsSupplier && { credentialsSupplier }),
    });
    const caller = callerOf(client);
    await waitUntil(this.#waiter, async () => {
      const { divergence } = caller.latestFacts!;
      if (divergence !== undefined) {
        throw this.#stop(`the members have diverged (see docs/operate/divergence.md): ${divergence}`);
      }
      caller.askForFacts();
      return reasonToWait(caller.latestFacts!);
    });
    return caller.latestFacts!;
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

function lockDirectoryOf(members: string): string {
  return join(tmpdir(), `aeron-rollout-${process.getuid?.()}-${(hashOf(members, 0) >>> 0).toString(16)}`);
}

/**
 * Refuses a second rollout for the same members on this machine, so that a repeat may take over the restart lock of one that was
 * killed. Returns a function that allows the next one.
 */
function lock(members: string): () => void {
  const directory = lockDirectoryOf(members);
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
