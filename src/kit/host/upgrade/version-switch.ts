import { AeronError, AgentTerminationError, messageOf } from '../../../agrona/internal.ts';
import { guardedPart } from '../../../platform/guard/mod.ts';
import { type AnyService, versionsOf } from '../../definition/mod.ts';
import { hashOf } from '../../encoding/mod.ts';
import { fatal } from '../divergence/verifier.ts';
import { KEPT_OUTCOME_FORMAT } from '../machine/outbox.ts';
import { type DeployFailure, INTERRUPTED, nameOfRelease } from '../machine/releases.ts';
import { ServiceCore } from '../machine/service-core.ts';
import { continueIn, migratedCore } from '../machine/snapshot.ts';
import { deployFailure, misfitOf, ReleaseCode } from './release-code.ts';

/**
 * Applies the two entries of the log by which a service switches to its next version, or to a release:
 *
 *     PrepareVersion ─▶ each member migrates a copy of its state; calls and timers wait
 *     UseVersion     ─▶ all continue with the new version, or with the old one if the migration has failed on the leader
 *
 * The outcome is in the log, so a replay takes the same way even if `migrate` was corrected in the meantime.
 */
export class VersionSwitch {
  readonly #program: AnyService;
  readonly #report: (error: AeronError) => void;
  /** The next version with its state, or why there is none; undefined unless this member has applied `PrepareVersion`. */
  #prepared: ServiceCore | string | undefined;
  /** Why the prepared release cannot be used; 'unchecked' until a leader asks. */
  #verdict: DeployFailure | 'unchecked' | undefined = INTERRUPTED;
  readonly #code: ReleaseCode;

  /** @param program the newest definition, with the earlier ones as `previous` */
  constructor(program: AnyService, report: (error: AeronError) => void, code = new ReleaseCode(undefined, '', report)) {
    this.#code = code;
    this.#program = program;
    this.#report = report;
  }

  /** The version whose state is ready; 0 if there is none. */
  get preparedVersion(): number {
    return this.#prepared instanceof ServiceCore ? this.#prepared.service.version : 0;
  }

  /** Returns the definition that follows the one in use; undefined if the program has none, or releases have replaced it. */
  nextAfter({ service, releases }: ServiceCore): AnyService | undefined {
    return releases.active
      ? undefined
      : versionsOf(this.#program).find(({ previous }) => previous?.version === service.version);
  }

  /** Migrates a copy of the state to the next version. Returns the reason if that fails. */
  migrate(core: ServiceCore): ServiceCore | string {
    const next = this.nextAfter(core);
    if (next === undefined) {
      return `this program has no version whose previous one is ${core.service.version}`;
    }
    const migrated = this.#migrate(core, `the migration to version ${next.version}`, () =>
      migratedCore(core, next, this.#report),
    );
    return migrated instanceof ServiceCore ? migrated : migrated.message;
  }

  #migrate(core: ServiceCore, title: string, migrate: () => ServiceCore): ServiceCore | DeployFailure {
    for (const observer of core.observers) {
      observer.onBegin?.(title, undefined, core.pausedAt, 0);
    }
    try {
      const migrated = guardedPart('migrate', migrate)();
      migrated.state.hash = hashOf(migrated.state.raw, migrated.service.version);
      return migrated;
    } catch (error) {
      return core.releases.prepared ? deployFailure(error) : { code: 'UPGRADE_FAILED', message: messageOf(error) };
    } finally {
      for (const observer of core.observers) {
        observer.onEnd?.(undefined, false);
      }
    }
  }

  /** Applies `PrepareVersion`. Returns the reason if the migration has failed. */
  prepare(core: ServiceCore, version: number, position: number): string | undefined {
    core.pausedAt = position;
    this.#prepared = undefined;
    if (this.nextAfter(core)?.version === version) {
      this.#prepared = this.migrate(core);
    }
    return typeof this.#prepared === 'string' ? this.#prepared : undefined;
  }

  /** Begins the pause for the deploy that the log has prepared. */
  prepareRelease(core: ServiceCore, position: number): void {
    core.pausedAt = position;
    const next = this.#migrateToRelease(core);
    [this.#prepared, this.#verdict] = next instanceof ServiceCore ? [next, 'unchecked'] : [undefined, next];
  }

  /** On the leader: returns why the members must not use the prepared release. The state may have changed since its trial. */
  judgeRelease(core: ServiceCore): DeployFailure | undefined {
    if (this.#verdict === 'unchecked') {
      this.#verdict = this.#prepared instanceof ServiceCore ? misfitOf(core, this.#prepared) : INTERRUPTED;
    }
    return this.#verdict;
  }

  #migrateToRelease(core: ServiceCore): ServiceCore | DeployFailure {
    const deploy = core.releases.prepared!;
    return this.#migrate(core, `loading and activating ${nameOfRelease(deploy.hash)}`, () =>
      this.#code.migrate(core, deploy),
    );
  }

  /**
   * Applies the `UseVersion` that ends the pause, and returns the service that continues.
   * @param version 0 to stay at the old one
   * @throws AgentTerminationError if this member cannot follow
   */
  use(core: ServiceCore, version: number, position: number): ServiceCore {
    const prepared = this.#prepared;
    this.#prepared = undefined;
    core.pausedAt = 0;
    if (version === 0) {
      return core;
    }
    const next = core.releases.prepared
      ? this.#releaseToUse(core, prepared, position)
      : this.#versionToUse(core, prepared, version, position);
    // The members compare this, and so notice a migration that has had different results.
    core.state.hash = hashOf(next.state.hash, core.state.hash);
    continueIn(next, core);
    if (next.format >= KEPT_OUTCOME_FORMAT) {
      next.outbox.onNewCode();
    }
    return next;
  }

  #releaseToUse(core: ServiceCore, prepared: unknown, position: number): ServiceCore {
    const next = prepared instanceof ServiceCore ? prepared : this.#migrateToRelease(core);
    if (next instanceof ServiceCore) {
      return next;
    }
    const release = nameOfRelease(core.releases.prepared!.hash);
    throw fatal(
      new AeronError(next.code, `the log switches to ${release} at position ${position}, but ${next.message}`),
    );
  }

  #versionToUse(core: ServiceCore, prepared: ServiceCore | string | undefined, version: number, position: number) {
    const { name, version: own } = core.service;
    const where = `service '${name}' has switched to version ${version} at position ${position} of the log`;
    if (this.nextAfter(core)?.version !== version) {
      const advice =
        own < version
          ? `Install the program that the other members have: there is no way back after a switch`
          : "Give this program the version before too, with 'previous' in the definition, or empty the directory of this member: it then " +
            'copies the state of the others';
      throw new AgentTerminationError(`${where}, and this member has applied the log with version ${own}. ${advice}`);
    }
    // A member that has started from a snapshot in the pause has prepared nothing.
    const next = prepared ?? this.migrate(core);
    if (typeof next === 'string') {
      throw new AgentTerminationError(
        `${where}, but on this member ${next}. Install the program that the other members have, or empty the directory of this ` +
          'member: it then copies their state',
      );
    }
    return next;
  }
}
