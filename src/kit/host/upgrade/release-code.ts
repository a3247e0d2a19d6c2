import { AeronError, messageOf } from '../../../agrona/internal.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { AnyService } from '../../definition/mod.ts';
import { initialStateOf } from '../machine/handlers.ts';
import { type Deploy, type DeployFailure, nameOfRelease } from '../machine/releases.ts';
import { ServiceCore } from '../machine/service-core.ts';
import { migratedCore } from '../machine/snapshot.ts';
import { isTimerSuspended } from '../machine/suspension.ts';
import type { ReleaseSource } from './release-source.ts';
import { migrationProblems, shapeProblems, withoutUnusedFields } from './state-shape.ts';

const TRIAL_LOAD_MS = 5000;
/** A release that has passed its trial must load on a busy machine too. */
const LOAD_MS = 120_000;
/** A failure has to fit into one message of a service. */
const MAX_MESSAGE_LENGTH = 2400;
const OWN_CODES = new Set([
  'MISSING_RELEASE',
  'INVALID_RELEASE',
  'RELEASE_LOAD_FAILED',
  'STATE_MISMATCH',
  'WRONG_SERVICE',
]);

/** Loads the releases that the log names, and moves the state to them. */
export class ReleaseCode {
  readonly source: ReleaseSource | undefined;
  readonly #directory: string;
  readonly #report: (error: AeronError) => void;

  constructor(source: ReleaseSource | undefined, directory: string, report: (error: AeronError) => void) {
    this.source = source;
    this.#directory = directory;
    this.#report = report;
  }

  get trustsLog(): boolean {
    return unguarded(() => this.source?.trustsLog(this.#directory) === true);
  }

  keepProgram(): void {
    try {
      unguarded(() => this.source?.keepProgram(this.#directory));
    } catch (error) {
      this.#report(error as AeronError); // The switch must not depend on this disk.
    }
  }

  /** @throws as `ReleaseSource.load` */
  load(hash: string, fromLog: Uint8Array | undefined, timeoutMs = LOAD_MS): AnyService {
    const { source } = this;
    if (source === undefined) {
      throw new AeronError('MISSING_RELEASE', `${nameOfRelease(hash)} cannot be loaded; start the member with serve()`);
    }
    return unguarded(() => source.load(hash, fromLog, this.#directory, timeoutMs));
  }

  /** Returns the release of a deploy, with a migrated copy of the state. */
  migrate(core: ServiceCore, deploy: Deploy, timeoutMs?: number): ServiceCore {
    const next = this.load(deploy.hash, core.releases.bytesOf(deploy), timeoutMs);
    if (deploy.isFirst) {
      return new ServiceCore(next, initialStateOf(next), this.#report, core.format);
    }
    return migratedCore(core, next, this.#report, (state) =>
      deploy.dropUnusedFields ? withoutUnusedFields(core.service, next, state) : state,
    );
  }

  /** Tries the pending deploy, and changes nothing. */
  try(core: ServiceCore): DeployFailure | undefined {
    try {
      return misfitOf(core, this.migrate(core, core.releases.pending!, TRIAL_LOAD_MS));
    } catch (error) {
      return deployFailure(error);
    }
  }
}

/** Returns why a release must not take over. Only leaders ask, so stricter checks in a later aeron-ts do not affect replays. */
export function misfitOf(old: ServiceCore, { service: next, state }: ServiceCore): DeployFailure | undefined {
  const { name, version, migrate } = old.service;
  if (next.name !== name) {
    return deployFailure(
      new AeronError('WRONG_SERVICE', `it has service '${next.name}', and the cluster runs '${name}'`),
    );
  }
  const step = Object.keys(migrate).find((from) => Number(from) >= next.version);
  const problems =
    step === undefined
      ? shapeProblems(
          old.service,
          next,
          state.raw,
          Array.from(old.timers, (timer) => timer.name).filter((timer) => !isTimerSuspended(old, timer)),
        )
      : [
          `it has version ${next.version}, and migrate[${step}] has converted the state since; deploy that code as version ` +
            `${version + 1}, with a migration that converts the state back`,
        ];
  problems.push(...migrationProblems(next, old.state.raw, state.raw));
  for (const effect of old.outbox.names().filter((each) => !Object.hasOwn(next.effects, each))) {
    problems.push(`effects.${effect} was removed, but has pending effects; keep it until they have ended`);
  }
  return problems.length === 0 ? undefined : deployFailure(new AeronError('STATE_MISMATCH', problems.join('\n')));
}

export function deployFailure(error: unknown): DeployFailure {
  const code = AeronError.is(error) && OWN_CODES.has(error.code) ? error.code : 'UPGRADE_FAILED';
  const stack = error instanceof Error && error.cause instanceof Error ? String(error.cause.stack) : '';
  const line = /\n +at (?!.*(?:node:|file:)).*:\d+:\d+\)?/.exec(stack)?.[0] ?? '';
  return { code, message: (messageOf(error) + line).slice(0, MAX_MESSAGE_LENGTH) };
}
