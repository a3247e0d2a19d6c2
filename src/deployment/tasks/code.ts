import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { callerOf } from '../../kit/client/mod.ts';
import { fingerprintOf, haveSameProgram, parseRelease, type Release, variantsOf } from '../../kit/code/release/mod.ts';
import { COMPARING_IMAGES, type ServiceFacts } from '../../kit/encoding/mod.ts';
import { acceptedBy, declarationOf, reportLines, undeclaredIn } from '../../kit/host/mod.ts';
import {
  ClusterAdmin,
  type DeployOptions,
  type ReleaseInfo,
  releasesWith,
  withClient,
} from '../../operations/internal.ts';
import { AeronError } from '../../platform/mod.ts';
import { readManifest } from '../artifact/manifest.ts';
import type { TaskContext } from './context.ts';

/** Outlasts the upload that an interrupted run has abandoned. */
const BUSY_SECONDS = 30;

export interface CodeStatus extends Pick<ServiceFacts, 'service' | 'version' | 'upgrade' | 'divergence'> {
  readonly active?: ReleaseInfo | undefined;
  /** Whether the active release has the program of this version. */
  readonly runsOwn: boolean;
  /** Whether `up` has deployed the active release, which then need not be in the members' program. */
  readonly isDeployedByUp: boolean;
}

export interface Review {
  /** Whether this version's release is to become active. */
  readonly isChange: boolean;
  readonly hasDifferences?: boolean;
  /** What the migration loses without declaring it. */
  readonly loss?: { readonly paths: string[]; readonly declaration: string };
}

interface ReviewRequest {
  /** The release of the version that is replaced, in base64; empty if it has none. Missing if all members have this version. */
  readonly earlier?: string | undefined;
  readonly compare: boolean;
}

export function status({ members, signal }: TaskContext): Promise<CodeStatus> {
  const own = ownRelease();
  return withClient({ members, signal }, async (client) => {
    const [active] = await releasesWith(client);
    const { service, version, upgrade, divergence, release, identity } = callerOf(client).latestFacts!;
    const runsOwn =
      own !== undefined &&
      (release?.image === own.hash || [own, ...variantsOf(own)].some(({ hash }) => hash === active?.hash));
    const isDeployedByUp =
      active?.by === 'member' && active.position > (identity?.ancestors?.at(-1)?.forkPosition ?? -1);
    return { service, version, upgrade, divergence, active, runsOwn, isDeployedByUp };
  });
}

/** Like an image, a version with unchanged code does not undo a deploy, a rollback or a restore. */
export async function review(context: TaskContext, { earlier, compare }: ReviewRequest): Promise<Review> {
  const own = ownRelease()!;
  const { active, runsOwn, isDeployedByUp, upgrade } = await status(context);
  // Only afterwards does a pending upgrade mean that the code has changed.
  if (earlier === undefined && upgrade?.reason.startsWith(COMPARING_IMAGES)) {
    await setTimeout(500, undefined, { signal: context.signal });
    return review(context, { compare });
  }
  const isNew = earlier === undefined ? upgrade !== undefined : !isSameProgram(own, earlier);
  if (runsOwn || !(isNew || isDeployedByUp)) {
    return { isChange: false };
  }
  if (!active?.stored) {
    context.print('The new release is not tried beforehand, because the cluster does not store its current code.');
    return { isChange: active !== undefined };
  }
  context.print('Reviewing the new release beside the members.');
  let result: Review = { isChange: true };
  await deployOwn(context, {
    dryRun: true,
    compare,
    confirmMigration(report) {
      context.print(reportLines(report).join('\n'));
      if (undeclaredIn(report).length > 0) {
        result = { ...result, loss: { paths: acceptedBy(report), declaration: declarationOf(report) } };
      }
      return true;
    },
    confirm(comparison) {
      context.printComparison(comparison);
      result = { ...result, hasDifferences: comparison.differentCallCount + (comparison.rowProblems?.length ?? 0) > 0 };
      return true;
    },
  });
  return result;
}

export function deploy(context: TaskContext, acceptedLosses: readonly string[]): Promise<void> {
  return deployOwn(context, {
    compare: false,
    confirmMigration: (report) => acceptedBy(report).every((path) => acceptedLosses.includes(path)),
  });
}

async function deployOwn({ members, signal, print }: TaskContext, options: DeployOptions): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      await new ClusterAdmin({ members, signal }).deploy(ownRelease()!.bytes, { ...options, onProgress: print });
      return;
    } catch (error) {
      if (attempt === BUSY_SECONDS || !AeronError.hasCode(error, 'DEPLOY_IN_PROGRESS')) {
        throw error;
      }
      await setTimeout(1000, undefined, { signal });
    }
  }
}

function ownRelease(): Release | undefined {
  const { release } = readManifest('.');
  return release === undefined ? undefined : parseRelease(new Uint8Array(readFileSync(release)));
}

function isSameProgram(own: Release, base64: string): boolean {
  if (base64 === '') {
    return false;
  }
  const other = parseRelease(new Uint8Array(Buffer.from(base64, 'base64')));
  return own.hash === other.hash || haveSameProgram(fingerprintOf(own), fingerprintOf(other)) === true;
}
