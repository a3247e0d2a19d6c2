import { AeronError, printable } from '../agrona/internal.ts';
import { callerOf } from '../kit/client/mod.ts';
import { CHANGE_OF_PARSE_INT, NEWEST_RULES, type Release, rulesOf, withRules } from '../kit/code/release/mod.ts';
import {
  type Activation,
  acceptedBy,
  changeOfRules,
  declarationOf,
  lossSentence,
  type MigrationReport,
  NOT_SECURED,
  nameOfRelease,
  pauseSentence,
  RELEASE_CALL,
  type ReleaseRequest,
  type ReleaseStatus,
  replacedBy,
  reportIn,
  undeclaredIn,
} from '../kit/host/mod.ts';
import { defaultPlatform, type Platform } from '../platform/mod.ts';

/** Fits the shortest `maxMessageLength` that terms allow. */
const CHUNK_LENGTH = 7 * 1024;
const MAX_POLL_MS = 100;
const MAX_ATTEMPTS = 5;
/** One failover in a trial may be chance. After a second one, the trial is the likely cause. */
const MAX_INTERRUPTED_TRIALS = 2;

export interface ReleaseInfo extends Activation {
  readonly active: boolean;
  /** Whether the cluster still has the file, so that a rollback to it is possible. */
  readonly stored: boolean;
  /** Set for a stored release whose results do not depend on the machine. */
  readonly portable?: true;
  /** For the active release: its rules, from 1 to 3. */
  readonly rules?: number;
  /** Set if an image has replaced the release that an operator had chosen. A deploy of an earlier release counts as a rollback. */
  readonly replaced?: 'deploy' | 'rollback';
}

export interface SwitchOptions {
  /** Runs all checks, and changes nothing. */
  readonly dryRun?: boolean | undefined;
  /** Whether the leader tries the release in another thread; true by default. In its own, that is faster, but calls wait. */
  readonly onCopy?: boolean | undefined;
  /** Whether removed or retyped fields that still have their initial value need no migration. By default, only in a rollback. */
  readonly dropUnusedFields?: boolean | undefined;
  /**
   * Called before the switch to a higher version, and in its dry run, with what the migrations do to the state. Called again if
   * later calls make them lose more. Return false to cancel. By default, a loss that `drops` does not declare fails with
   * DATA_LOSS.
   */
  readonly confirmMigration?: ((report: MigrationReport) => boolean | Promise<boolean>) | undefined;
  /** Called with a sentence for each step. */
  readonly onProgress?: ((text: string) => void) | undefined;
}

export interface RollbackOptions extends SwitchOptions {
  /** The hash of a release, or its beginning. By default, the one that was active before. */
  readonly to?: string | undefined;
}

export interface SwitchResult {
  /** That of the file that the cluster runs, which differs from the given one if that was built with earlier rules. */
  readonly hash: string;
  readonly version: number;
  /** False after a dry run, and if the release was already active. */
  readonly changed: boolean;
  /** The log position from which the release answers calls. */
  readonly position: number | undefined;
}

interface Plan extends SwitchOptions {
  readonly platform?: Platform;
  /** After it is aborted, no further attempt begins. */
  readonly signal?: AbortSignal | undefined;
  /** Called before each trial, when the cluster has accepted the operator. */
  readonly onTrial?: () => void;
  /** Gets the progress of converting tables, in place of `onProgress`. */
  readonly onConverting?: (text: string) => void;
  /** Told that the rules change, in place of `onProgress`. */
  readonly onRules?: (text: string) => void;
}

interface DeployPlan extends Plan {
  /** Called with the file that is deployed, after a successful trial and before the switch. */
  readonly review?: ((release: Release) => Promise<void>) | undefined;
}

/** How a release fails to load if it calls an export of aeron-ts/kit that the leader does not have. */
const MISSING_EXPORT = /\bimport_kit\d*\.\w+\) is not a function/;

/** The codes with which a deploy ends. */
const FAILURES = /^(DEPLOY_\w+|\w+_RELEASE|RELEASE_LOAD_FAILED|STATE_MISMATCH|UPGRADE_FAILED|WRONG_SERVICE|DATA_LOSS)$/;

/** The id of the last deploy that each client has begun. */
const begunIds = new WeakMap<object, number>();

type Target = Pick<Release, 'hash' | 'version'> & { readonly bytes?: Uint8Array };

/** Lists the switches, newest first, through a client of `connect`. */
export async function releasesWith(client: object): Promise<ReleaseInfo[]> {
  const { activations = [] } = await send(client, { kind: 'list' });
  const { release } = callerOf(client).latestFacts!;
  return activations.map((each, index) => {
    const replaced = replacedBy(activations.slice(index));
    const hasRules = index === 0 && release?.hash === each.hash;
    return { ...each, active: index === 0, ...(hasRules && { rules: release.rules }), ...(replaced && { replaced }) };
  });
}

/** Returns the deploy that is under way. */
export async function pendingDeployWith(client: object): Promise<ReleaseStatus['pending']> {
  return (await send(client, { kind: 'list' })).pending;
}

/**
 * Cancels the last deploy of this client, or else the one that is under way, unless its switch has begun. Resolves after its end.
 */
export async function cancelWith(client: object, platform?: Platform): Promise<'cancelled' | 'ended' | 'none'> {
  const id = begunIds.get(client) ?? (await pendingDeployWith(client))?.id;
  if (id === undefined) {
    return 'none';
  }
  try {
    // A new leader may not have seen the request.
    while ((await send(client, { kind: 'cancel', id })).stage !== undefined) {
      await sleep(MAX_POLL_MS, platform);
    }
    return 'ended';
  } catch (error) {
    // Any outcome but a switch leaves the previous code serving.
    if (!AeronError.is(error) || !FAILURES.test(error.code) || error.message.includes(NOT_SECURED.message)) {
      throw error;
    }
    return 'cancelled';
  }
}

/** Whether this client has begun a deploy, which `cancelWith` would end. */
export function hasBegunDeploy(client: object): boolean {
  return begunIds.has(client);
}

/** Deploys through a client of `connect` that has an operator's key. */
export async function deployWith(client: object, release: Release, plan: DeployPlan = {}): Promise<SwitchResult> {
  const { service } = callerOf(client).latestFacts!;
  if (service !== release.name) {
    throw new AeronError(
      'WRONG_SERVICE',
      `the cluster runs service '${printable(service)}', and the release has '${printable(release.name)}'; check the members`,
    );
  }
  const known = await releasesWith(client);
  const { review, onProgress } = plan;
  // Going back to a file is a rollback, which includes its rules.
  const file = known.some(({ hash }) => hash === release.hash) ? release : withRules(release, NEWEST_RULES);
  if (file.hash !== release.hash) {
    onProgress?.(
      `${nameOfRelease(release.hash)} was built with earlier rules, and is deployed as ${nameOfRelease(file.hash)}.`,
    );
  }
  tellRules(known[0], rulesOf(file), plan);
  return switchTo(client, file, known, plan, review && (() => review(file)));
}

/** @param rules those of the next release; of a stored file, the cluster tells only whether they are above 1 */
function tellRules(active: ReleaseInfo | undefined, rules: number, { onProgress, onRules = onProgress }: Plan): void {
  // A definition runs like a release with rules 1.
  const before = active?.rules ?? (active?.stored === false ? rules : active?.portable ? Math.max(2, rules) : 1);
  if (before > 1 !== rules > 1) {
    onRules?.(changeOfRules(rules > 1));
  } else if (before < rules) {
    onRules?.(CHANGE_OF_PARSE_INT);
  }
}

export async function rollBackWith(
  client: object,
  { to, ...plan }: RollbackOptions & Plan = {},
): Promise<SwitchResult> {
  const known = await releasesWith(client);
  const matches = to === undefined ? known.slice(1, 2) : known.filter(({ hash }) => hash.startsWith(to));
  const [target] = matches;
  if (target === undefined) {
    const what = to === undefined ? 'no earlier release' : `no release '${printable(to)}'`;
    throw new AeronError('MISSING_RELEASE', `the cluster has had ${what}; build that code and deploy it`);
  }
  if (matches.some(({ hash }) => hash !== target.hash)) {
    throw new AeronError('CONFIGURATION', `several releases begin with '${to}'; give more digits`);
  }
  if (to === undefined && target.suspended !== undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `the previous one is ${nameOfRelease(target.hash)}, whose ${printable(target.suspended.join(', '))} hung or crashed; ` +
        `nothing was changed. To return to it anyway, add --to ${target.hash}`,
    );
  }
  if (!target.stored) {
    throw new AeronError(
      'MISSING_RELEASE',
      `the cluster does not store the file of ${nameOfRelease(target.hash)}; restart the members with that file, or deploy it if the cluster is secured`,
    );
  }
  tellRules(known[0], target.portable ? 2 : 1, plan);
  try {
    return await switchTo(client, target, known, { ...plan, dropUnusedFields: plan.dropUnusedFields ?? true });
  } catch (error) {
    if (AeronError.hasCode(error, 'STATE_MISMATCH') && error.message.includes('; set version:')) {
      plan.onProgress?.(
        'The earlier code does not fit the present data. Make the following edit in that code, and deploy it.',
      );
    }
    throw error;
  }
}

async function switchTo(
  client: object,
  target: Target,
  known: readonly ReleaseInfo[],
  plan: Plan,
  review?: () => Promise<void>,
): Promise<SwitchResult> {
  const { hash, version } = target;
  const { dryRun = false, onProgress } = plan;
  const [active] = known;
  const isStored = known.some((each) => each.hash === hash && each.stored);
  if (active?.hash === hash && isStored) {
    if (active.suspended !== undefined && !dryRun) {
      onProgress?.(`Resuming ${printable(active.suspended.join(', '))}.`);
      await send(client, { kind: 'resume', hash });
    }
    return { hash, version, changed: false, position: active.position };
  }
  const deploy = new Deploy(client, isStored ? { hash, version } : target, active?.hash, plan);
  const isLater = version > (active?.version ?? callerOf(client).latestFacts!.version);
  try {
    if (dryRun || review !== undefined || (isLater && plan.confirmMigration !== undefined)) {
      onProgress?.(`Trying ${nameOfRelease(hash)} on a copy of the state.`);
      await deploy.run(true);
      await review?.();
    }
    if (dryRun) {
      return { hash, version, changed: false, position: undefined };
    }
    onProgress?.(`Switching to ${nameOfRelease(hash)}.`);
    await deploy.run(false);
  } catch (error) {
    await deploy.abandon();
    throw error;
  }
  const { position } = (await releasesWith(client)).find((each) => each.hash === hash)!;
  return { hash, version, changed: active?.hash !== hash, position };
}

/** The operator's side of `Releases`. */
class Deploy {
  readonly #acceptedLosses: string[] = [];
  readonly #client: object;
  readonly #target: Target;
  readonly #replaces: string | undefined;
  readonly #plan: Plan;
  /** The deploy whose trial has passed, and whose converted tables the leader keeps for the next one. */
  #reviewedId: number | undefined;
  #progress: string | undefined;

  constructor(client: object, target: Target, replaces: string | undefined, plan: Plan) {
    this.#client = client;
    this.#target = target;
    this.#replaces = replaces;
    this.#plan = plan;
  }

  async run(dryRun: boolean): Promise<void> {
    const { bytes = new Uint8Array() } = this.#target;
    for (let attempt = 1, trials = 0; ; attempt++) {
      try {
        this.#plan.signal?.throwIfAborted();
        this.#reviewedId = undefined;
        const id = await this.#begin(dryRun, bytes.length);
        begunIds.set(this.#client, id);
        // No code leaves this process before the leader has confirmed that the cluster is secured.
        await this.#until(id, (stage) => stage !== 'requested');
        const offsets = Array.from({ length: Math.ceil(bytes.length / CHUNK_LENGTH) }, (_, i) => i * CHUNK_LENGTH);
        await Promise.all(
          offsets.map((offset) =>
            send(this.#client, { kind: 'chunk', id, offset, bytes: bytes.slice(offset, offset + CHUNK_LENGTH) }),
          ),
        );
        trials++;
        this.#plan.onTrial?.();
        return await this.#until(id, (stage) => stage === undefined);
      } catch (error) {
        const report = reportIn(error);
        if (report !== undefined) {
          this.#reviewedId = begunIds.get(this.#client);
          await this.#confirm(report);
          return dryRun ? undefined : this.run(false);
        }
        const isInterrupted = AeronError.hasCode(error, 'DEPLOY_INTERRUPTED');
        if (isInterrupted && trials === MAX_INTERRUPTED_TRIALS) {
          throw new AeronError(
            'DEPLOY_INTERRUPTED',
            `two trials of ${nameOfRelease(this.#target.hash)} were interrupted, so the trial may be what ends the leader. The previous ` +
              'code keeps serving. Before you deploy again, check in the logs of the members whether they have crashed or run out of memory',
          );
        }
        if (attempt === MAX_ATTEMPTS || !isInterrupted) {
          if (MISSING_EXPORT.test(Object(error).message)) {
            this.#plan.onProgress?.(
              'The leader runs an earlier aeron-ts, which lacks this function. Upgrade all members first.',
            );
          }
          throw error;
        }
        this.#plan.onProgress?.('The deploy was interrupted, and starts again.');
      }
    }
  }

  /** Lets the leader free the converted tables. It does so by itself after ten minutes. */
  async abandon(): Promise<void> {
    const id = this.#reviewedId;
    if (id !== undefined) {
      await Promise.race([send(this.#client, { kind: 'cancel', id }).catch(() => {}), this.#sleep(MAX_POLL_MS)]);
    }
  }

  /** @throws AeronError DATA_LOSS, DEPLOY_REFUSED */
  async #confirm(report: MigrationReport): Promise<void> {
    const { confirmMigration, dryRun, onProgress } = this.#plan;
    const pause = pauseSentence(report);
    if (pause !== undefined) {
      onProgress?.(pause);
    }
    if (report.toVersion === report.fromVersion) {
      return;
    }
    const isLossy = undeclaredIn(report).length > 0;
    const advice = `Correct it, or if that is intended, add ${declarationOf(report)} to the definition`;
    if (confirmMigration === undefined ? isLossy : !(await confirmMigration(report)) && !dryRun) {
      throw isLossy
        ? new AeronError('DATA_LOSS', `nothing was deployed, because ${lossSentence(report)}. ${advice}`)
        : new AeronError('DEPLOY_REFUSED', 'the deploy was not confirmed, and the previous code keeps serving');
    }
    this.#acceptedLosses.push(...acceptedBy(report));
  }

  async #begin(dryRun: boolean, length: number): Promise<number> {
    const { onCopy = true, dropUnusedFields = false } = this.#plan;
    const request = {
      kind: 'begin',
      hash: this.#target.hash,
      replaces: this.#replaces,
      length,
      dryRun,
      onCopy,
      dropUnusedFields,
      acceptedLosses: this.#acceptedLosses,
      reviews: this.#plan.dryRun ? 'only' : 'then deploys',
    } as const;
    return (await send(this.#client, request)).id!;
  }

  async #until(id: number, isReached: (stage: ReleaseStatus['stage']) => boolean): Promise<void> {
    const { onProgress, onConverting = onProgress } = this.#plan;
    for (let ms = 4; ; ms *= 1.5) {
      const { stage, progress } = await send(this.#client, { kind: 'status', id });
      if (isReached(stage)) {
        return;
      }
      if (progress !== undefined && progress !== this.#progress) {
        this.#progress = progress;
        onConverting?.(printable(progress));
      }
      await this.#sleep(Math.min(ms, MAX_POLL_MS));
    }
  }

  #sleep(ms: number): Promise<void> {
    return sleep(ms, this.#plan.platform);
  }
}

function sleep(ms: number, { scheduler }: Platform = defaultPlatform()): Promise<void> {
  return new Promise((resolve) => scheduler.after(ms, resolve, { keepAlive: true }));
}

function send(client: object, request: ReleaseRequest): Promise<ReleaseStatus> {
  return callerOf(client).call(RELEASE_CALL, request) as Promise<ReleaseStatus>;
}
