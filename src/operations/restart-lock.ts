/*
 * The lock of everything that stops members. It is in the members, because `rollout` and `up` need have nothing else in common.
 *
 * A claim is a recording subscription to a stream that nobody publishes. Archives of every version can add, list and remove those.
 * It needs neither the log nor the service, and ends with its member, so a stopped cluster is never locked.
 *
 * A contender adds its claim to a member, and then looks for others there. Two majorities share a member, where the later of two
 * contenders sees the earlier one.
 */
import { randomInt } from 'node:crypto';
import { type Procedure, printable } from '../agrona/internal.ts';
import { ArchiveError, ArchiveErrorCode, SourceLocation } from '../archive/client/mod.ts';
import type { MemberArchive } from '../cluster/admin/mod.ts';
import { ClusterHealth } from './cluster-health.ts';
import type { AdminOptions } from './connection.ts';

const STREAM_ID = 0x6c6f_636b;
/** Later versions must keep this format: the holder, the expiry in cluster time, and the title in base64url. */
const CLAIM = /alias=restart-lock\.(\w+)\.(\d{1,15})\.([\w-]*)/;
const MAX_CLAIMS = 1000;
const REFUSALS: readonly unknown[] = [
  ArchiveErrorCode.UNAUTHORISED_ACTION,
  ArchiveErrorCode.STORAGE_SPACE,
  ArchiveErrorCode.MAX_RECORDINGS,
];

export interface LockRequest {
  /** A word. Commands may share one if they exclude each other anyway, and then take over from one that has died. */
  readonly holder: string;
  /** Names the command to those that are refused. */
  readonly title: string;
  /** 0 releases the lock. */
  readonly durationMs: number;
}

export interface LockResult {
  /** False if it was refused, or if no majority has answered. */
  readonly isHeld: boolean;
  /** Says who has the lock, and what to do. */
  readonly refusal?: string | undefined;
}

interface Claim {
  readonly subscriptionId: number;
  readonly holder: string;
  readonly title: string;
  readonly remainingMs: number;
}

/**
 * Takes, renews or releases the lock. A member that restarts forgets it, so renew it before each stop.
 * @param known as `ClusterHealth.members`, because the only member that `admin` names may be down
 */
export async function setRestartLock(
  admin: AdminOptions,
  request: LockRequest,
  report: (text: string) => void,
  known: ReadonlyMap<number, string> = new Map(),
): Promise<LockResult> {
  await using health = await ClusterHealth.open(admin);
  health.members = new Map(known);
  const onEach = await health.reach();
  const rivalsAfter = (step: (member: MemberArchive) => Procedure<Claim[]>): Promise<Claim[][]> =>
    onEach(function* (member) {
      try {
        return (yield* step(member)).filter((claim) => isRival(claim, request));
      } catch (error) {
        if (!(error instanceof ArchiveError && REFUSALS.includes(error.errorCode))) {
          throw error;
        }
        // A restart may be the cure for such a member.
        report(
          `WARNING: member ${member.offer.memberId} cannot keep the restart lock (${printable(error.message)}). ` +
            'Make sure that nobody else restarts members.',
        );
        return [];
      }
    });
  // Looking first keeps a latecomer from disturbing the holder's renewal.
  let answers = await rivalsAfter(claimsOf);
  if (answers.flat().length === 0) {
    answers = await rivalsAfter((member) => replaceClaim(member, request));
  }
  const [rival] = answers.flat();
  if (rival === undefined) {
    return { isHeld: request.durationMs > 0 && answers.length > health.members.size / 2 };
  }
  await rivalsAfter((member) => replaceClaim(member, { ...request, durationMs: 0 }));
  const refusal =
    `the members are locked by ${printable(rival.title)}. Wait until it ends. If it has died, repeat it, or wait ` +
    `${Math.ceil(rival.remainingMs / 1000)} s for its lock to expire`;
  return { isHeld: false, refusal };
}

function isRival(claim: Claim, { holder }: LockRequest): boolean {
  return claim.holder !== holder && claim.remainingMs > 0;
}

/** Also removes expired claims. Returns those that the member had once the new one was added. */
function* replaceClaim(member: MemberArchive, request: LockRequest): Procedure<Claim[]> {
  const { holder, title, durationMs } = request;
  let added: number | undefined;
  if (durationMs > 0) {
    const expiryMs = Math.ceil(timeMsOf(member) + durationMs);
    const alias = `restart-lock.${holder}.${expiryMs}.${Buffer.from(title).toString('base64url')}`;
    const channel = `aeron:ipc?session-id=${randomInt(2 ** 31)}|alias=${alias}`;
    added = yield* member.archive.startRecording(channel, STREAM_ID, SourceLocation.LOCAL);
  }
  const claims = yield* claimsOf(member);
  for (const claim of claims) {
    if (claim.subscriptionId !== added && !isRival(claim, request)) {
      yield* member.archive.tryStopRecording(claim.subscriptionId);
    }
  }
  return claims;
}

function* claimsOf(member: MemberArchive): Procedure<Claim[]> {
  const claims: Claim[] = [];
  yield* member.archive.listRecordingSubscriptions(0, MAX_CLAIMS, '', STREAM_ID, true, (subscription) => {
    const [, holder, expiryMs, title] = CLAIM.exec(subscription.strippedChannel) ?? [];
    if (holder !== undefined) {
      claims.push({
        subscriptionId: subscription.subscriptionId,
        holder,
        title: Buffer.from(title!, 'base64url').toString(),
        remainingMs: Number(expiryMs) - timeMsOf(member),
      });
    }
  });
  return claims;
}

/** Members of Java and of version 0.3 do not send their time. */
function timeMsOf({ offer }: MemberArchive): number {
  return offer.timeMs ?? Date.now();
}
