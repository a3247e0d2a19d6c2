import { type AeronError, AgentTerminationError, messageOf } from '../../../agrona/internal.ts';
import type { Cluster } from '../../../cluster/service/mod.ts';
import { inTimeZone, type TimeZone, useTimeZone } from '../../../platform/guard/mod.ts';
import { type AnyService, versionsOf } from '../../definition/mod.ts';
import { hashOf, type LogFormat, NEWEST_FORMAT } from '../../encoding/mod.ts';
import type { LogEntry } from '../machine/handler-context.ts';
import { initialStateOf } from '../machine/handlers.ts';
import { INTERRUPTED, type ReleaseStep } from '../machine/releases.ts';
import { ServiceCore } from '../machine/service-core.ts';
import { continueIn, decodeSnapshot, migratedCore, type SnapshotHeader } from '../machine/snapshot.ts';
import type { ReleaseCode } from './release-code.ts';
import {
  answeredByOther,
  findVersion,
  namesVersion,
  otherVersion,
  versionInLogOf,
  versionInTerm,
} from './version-in-log.ts';
import { VersionSwitch } from './version-switch.ts';

type Phase = { readonly name: 'new' | 'serving' } | { readonly name: 'migrated'; readonly before: ServiceCore };

const SERVING: Phase = { name: 'serving' };

/**
 * Keeps the core in the service version and log format that the log prescribes. It depends on the log alone.
 *
 *     new ── first call ─▶ serving ── PrepareVersion ─▶ paused ── UseVersion ─▶ serving
 *                          serving ── a term names a later version ─▶ migrated ── first call ─▶ serving
 *
 * While the phase is `new` or `migrated`, the version in use has answered nothing, so the next term can name another one.
 *
 * A switch to a release takes the same pause. From then on, neither the program nor the versions in terms count.
 */
export class Upgrade {
  core!: ServiceCore;
  readonly switch: VersionSwitch;
  readonly code: ReleaseCode;
  /** Whether the state was migrated without a switch since the last digest. Members do that at different positions. */
  isHashUnknown = false;
  /** Whether the state came from `state()` or such a migration, and no digest covers it yet. */
  isOrigin = true;
  readonly #program: AnyService;
  readonly #cluster: Cluster;
  readonly #report: (error: AeronError) => void;
  readonly #onCore: (core: ServiceCore) => void;
  #phase: Phase = { name: 'new' };
  /** The version that first applied the following log entries, in the encoding of `versionInLogOf`. */
  #versionInLog = 0;
  /** Whether a client of another log has called while this one was new. */
  #hadStrayCall = false;

  /** @param program the newest definition, with the earlier ones as `previous` */
  constructor(
    program: AnyService,
    code: ReleaseCode,
    cluster: Cluster,
    report: (error: AeronError) => void,
    onCore: (core: ServiceCore) => void,
  ) {
    this.#program = program;
    this.#cluster = cluster;
    this.#report = report;
    this.#onCore = onCore;
    this.switch = new VersionSwitch(program, report, code);
    this.code = code;
  }

  /** `paused` is stored in the core, because snapshots contain it. */
  get phase(): Phase['name'] | 'paused' {
    return this.core.pausedAt === 0 ? this.#phase.name : 'paused';
  }

  /** Whether no code has answered a call yet, even during a pause. */
  get isNew(): boolean {
    return this.#phase.name === 'new';
  }

  /** Whether this member begins the log with a release, which has yet to become active. */
  get awaitsRelease(): boolean {
    return this.isNew && this.code.source?.own !== undefined && this.core.releases.table.refused === undefined;
  }

  /** The version that answered the current entries of the log, unless it is the one in use. */
  get otherVersion(): number | undefined {
    return this.core.releases.active ? undefined : otherVersion(this.core.service, this.#versionInLog);
  }

  /** A log starts in format 1, and with the oldest version unless its first term names another one. */
  startEmpty(): void {
    const oldest = versionsOf(this.#program).at(-1)!;
    this.use(new ServiceCore(oldest, initialStateOf(oldest), this.#report, 1));
  }

  /**
   * Loads a snapshot into its own version, or migrates it to the next one that the program has.
   * @throws AeronError INVALID_SNAPSHOT; as `ReleaseSource.load`
   */
  restore(header: SnapshotHeader, bytes: Uint8Array, onDecoded?: (hasRelease: boolean) => void): void {
    const service = versionsOf(this.#program).findLast(({ version }) => version >= header.serviceVersion);
    this.use(
      decodeSnapshot(service ?? this.#program, header, bytes, this.#report, (releases) => {
        const hash = releases?.activations[0]?.hash;
        onDecoded?.(hash !== undefined);
        return hash === undefined ? undefined : this.code.load(hash, releases?.files.get(hash));
      }),
    );
    this.#phase = SERVING;
    this.#versionInLog = versionInLogOf(header.serviceVersion);
    this.isHashUnknown = header.serviceVersion !== this.core.service.version;
    this.isOrigin = this.isHashUnknown;
  }

  use(core: ServiceCore): void {
    this.core = core;
    this.#onCore(core);
  }

  /** Whether a call to a new log is from a client of another one. It runs no code, so the log can still begin with a release. */
  noteIfStray(clientId: number): boolean {
    const isStray = this.isNew && this.core.clients.get(clientId) === undefined;
    this.#hadStrayCall ||= isStray;
    return isStray;
  }

  onTerm(appVersion: number): void {
    if (this.isNew && this.#hadStrayCall && this.core.releases.table.lastId === 0) {
      this.#phase = SERVING; // In a log without releases, any call settles the version.
    }
    if (this.#phase.name === 'migrated' && otherVersion(this.core.service, appVersion) !== undefined) {
      // Back to the version that answered the last call. Clients that were opened since then stay.
      const { service, state, stateLength } = this.#phase.before;
      this.#phase = SERVING;
      this.use(continueIn(new ServiceCore(service, state.raw, this.#report, this.core.format, stateLength), this.core));
    }
    const isNew = this.#phase.name === 'new';
    this.#versionInLog = versionInTerm(this.#versionInLog, appVersion, isNew ? undefined : this.core.service);
    if (isNew) {
      this.follow();
    }
  }

  /**
   * Continues with the version that a term has named. Returns that version if this program cannot.
   * @throws AgentTerminationError if the migration fails
   */
  follow(): number | undefined {
    const { core, otherVersion: other } = this;
    if (other === undefined) {
      return undefined;
    }
    const named = findVersion(this.#program, this.#versionInLog);
    if (named !== undefined && this.#phase.name === 'new') {
      this.use(continueIn(new ServiceCore(named, initialStateOf(named), this.#report), core));
      return undefined;
    }
    if (named === undefined || named.version < core.service.version) {
      return namesVersion(this.#cluster.context.appVersion) ? other : undefined;
    }
    if (this.#phase.name !== 'migrated') {
      this.#phase = { name: 'migrated', before: core };
    }
    try {
      this.use(continueIn(migratedCore(core, named, this.#report), core));
    } catch (error) {
      throw new AgentTerminationError(
        `the log of service '${named.name}' continues with version ${named.version}, but on this member ${messageOf(error)}. ` +
          `Install the program that wrote that part of the log, with version ${core.service.version} as 'previous' in its definition`,
      );
    }
    this.isHashUnknown = true;
    this.isOrigin = true;
    return undefined;
  }

  /**
   * Returns the core for an entry that runs handlers.
   * @throws AgentTerminationError if the entry is for a version that this program lacks
   */
  serve(): ServiceCore {
    const other = this.follow();
    if (other !== undefined) {
      throw answeredByOther(this.core.service, other);
    }
    this.#phase = SERVING;
    return this.core;
  }

  /** @param beforeCode called before the code in use is needed for the migration */
  applyStep(step: ReleaseStep, { position, nowMs }: LogEntry, beforeCode: () => void): void {
    const { releases } = this.core;
    const { pending } = releases;
    if (step.kind !== 'prepare') {
      const wasPrepared = releases.prepared !== undefined;
      releases.apply(step, nowMs);
      if (wasPrepared && releases.prepared === undefined) {
        this.switch.use(this.core, 0, position);
      }
    } else if (step.id === pending?.id && this.phase !== 'paused') {
      pending.isFirst = this.isNew;
      if (!this.isNew) {
        beforeCode();
      }
      pending.stage = 'prepared';
      this.switch.prepareRelease(this.core, position);
    }
  }

  /**
   * Applies the `UseVersion` that ends the pause. Returns whether the version has changed.
   * @param mayStay whether a program that lacks the version stays with its own, instead of terminating
   */
  useVersion(version: number, mayStay: boolean, { position, nowMs }: LogEntry): boolean {
    const old = this.core;
    const deploy = old.releases.prepared;
    const stays =
      mayStay && (deploy ? this.code.source === undefined : this.switch.nextAfter(old)?.version !== version);
    const core = this.switch.use(old, stays ? 0 : version, position);
    if (deploy !== undefined && version === 0) {
      core.releases.end(INTERRUPTED, nowMs);
    } else if (deploy !== undefined) {
      if (!deploy.isFirst && core.releases.active === undefined) {
        this.code.keepProgram();
      }
      core.releases.activate(deploy, version, position, nowMs);
      this.#phase = SERVING;
    }
    if (version !== 0) {
      this.#versionInLog = versionInLogOf(version);
    }
    if (core !== old) {
      this.use(core);
    }
    return core !== old;
  }

  /** @throws AgentTerminationError if this release does not support the format */
  useFormat(format: number, timeZone?: TimeZone): void {
    if (format > NEWEST_FORMAT) {
      throw new AgentTerminationError(
        `the log has format ${format} starting at position ${this.#cluster.logPosition}, and this release of aeron-ts supports formats up to ` +
          `${NEWEST_FORMAT}; update aeron-ts on this member`,
      );
    }
    this.core.useFormat(format as LogFormat, timeZone);
    useTimeZone(this.core.timeZone);
    if (timeZone !== undefined && this.phase === 'new') {
      // The first initial state was created in the zone of this machine. If that made no difference, it stays: `aeron what-if`
      // may have migrated it.
      const { service } = this.core;
      const [local, zoned] = [undefined, timeZone].map((zone) => inTimeZone(zone, () => initialStateOf(service)));
      if (hashOf(local, 0) !== hashOf(zoned, 0)) {
        this.use(continueIn(new ServiceCore(service, zoned, this.#report), this.core));
      }
    }
  }
}
