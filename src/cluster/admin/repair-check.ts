import { AeronError, messageOf, type Procedure } from '../../agrona/internal.ts';
import type { Platform } from '../../platform/mod.ts';
import {
  findFork,
  isValidTerm,
  type MemberDirectory,
  NodeStateFile,
  RecordingLog,
  readIdentityRecord,
  readRepairNote,
  readTermMarks,
} from '../files/mod.ts';
import type { Asking } from './ask-member.ts';
import { findSource } from './find-source.ts';
import { MemberArchive } from './member-archive.ts';
import { type BackupOffer, mayShareTimeline } from './query-backup.ts';

const CODES_OF_DAMAGE: readonly string[] = [
  'CATALOG_VERSION',
  'DAMAGED_LOG',
  'INVALID_CATALOG',
  'INVALID_NODE_STATE',
  'INVALID_RECORDING_LOG',
  'LOST_RECORDING_LOG',
  'NODE_STATE_VERSION',
  'RECORDING_MISMATCH',
  'UNKNOWN_RECORDING',
];

/** What a leader says about its log, which ends at `position`. */
type LeaderLog = Pick<BackupOffer, 'lineage' | 'marks'> & { readonly position: number };

/** Whether a member has failed because it cannot read one of its files. */
export function isFileDamage(error: unknown): boolean {
  return (
    error instanceof Error &&
    ((AeronError.is(error) && CODES_OF_DAMAGE.includes(error.code)) || isFileDamage(error.cause))
  );
}

/** Returns undefined if no leader answers. @throws AeronError BACKUP_FAILED if the members refuse the credentials */
export function* askLeader(asking: Asking): Procedure<LeaderLog | undefined> {
  try {
    const { offer: any } = yield* findSource(asking, undefined, 0);
    const endpoints = any.members.all.filter(({ id }) => id === any.leaderMemberId).map((it) => it.endpoints.consensus);
    const direct = { ...asking, context: { ...asking.context, endpoints } };
    using leader = yield* MemberArchive.connect(direct, yield* findSource(direct));
    const { archive, offer } = leader;
    return { ...offer, position: yield* archive.getMaxRecordedPosition(offer.logRecordingId) };
  } catch (error) {
    if (!AeronError.is(error) || AeronError.hasCode(error.cause, 'BACKUP_REFUSED')) {
      throw error;
    }
    return undefined;
  }
}

/** Returns a sentence unless the log of the leader contains all that a stopped member knows to be committed. */
export function doubtAbout(
  platform: Platform,
  directory: MemberDirectory,
  leader: LeaderLog | undefined,
): string | undefined {
  if (leader === undefined) {
    return (
      'No leader answers, so this member may have the only copy of the data. Check the addresses and the credentials, and start the ' +
      'other members. If they are lost, use `aeron recover`. One of two members cannot lead alone: make sure that it is intact'
    );
  }
  try {
    const identity = readIdentityRecord(directory);
    if (identity.timeline !== undefined && !mayShareTimeline(identity, leader.lineage ?? { ancestors: [] })) {
      return 'This member has the data of another cluster, or from before a restore. The leader may lack its calls';
    }
  } catch (error) {
    return `It is unknown which cluster this data belongs to: ${messageOf(error).split(', so ')[0]}`;
  }
  const own = readTermMarks(directory)?.marks ?? [];
  const committed = Math.max(NodeStateFile.commitPositionIn(platform, directory.clusterDir) ?? 0, own.at(-1)?.[1] ?? 0);
  // The log after the last mark is the work of one leader, up to a term that the member has joined and not applied yet.
  const [, from = Infinity] = own.at(-1) ?? [];
  const to = Math.min(committed, nextTermBase(platform, directory, from));
  const theirs = leader.marks ?? [];
  const isFork =
    findFork(own, theirs) !== undefined ||
    theirs.some(([, position]) => from < position && position <= to) ||
    readRepairNote(directory) === 'diverged';
  return isFork || leader.position < committed
    ? `The log of the leader lacks entries that this member has committed, up to position ${committed}. Clients may have got ` +
        'answers to them. If the others were started with wrong directories, stop them, and start them with the right ones'
    : undefined;
}

function nextTermBase(platform: Platform, { clusterDir }: MemberDirectory, position: number): number {
  try {
    const terms = RecordingLog.read(platform, clusterDir).filter(isValidTerm);
    return terms.find(({ termBaseLogPosition }) => termBaseLogPosition >= position)?.termBaseLogPosition ?? Infinity;
  } catch {
    return Infinity;
  }
}
