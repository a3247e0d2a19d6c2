import { AeronError, PlatformError } from '../../platform/mod.ts';
import { SBE_RULES, type SbeRules } from '../../sbe/rules/mod.ts';
import type { MemberDirectory } from './member-directory.ts';
import { REPLACEMENT_ADVICE } from './replacement-advice.ts';
import { sealed, unsealed } from './sealed-json.ts';

/** Older timelines are forgotten, and then count as unrelated. */
const MAX_ANCESTORS = 8;
/** Stands for the timeline of data that had no identity when it was restored. */
const UNNAMED = '0'.repeat(16);

/** Says which history a log belongs to. Both ids are 16 random hexadecimal digits. */
export interface LogIdentity {
  /** Drawn at the first start, and kept by restores. It is unrelated to the option `clusterId`. */
  readonly cluster: string;
  /** Drawn at the first start, and again after each restore, recovery or promotion. */
  readonly timeline: string;
  /** The timelines that this one descends from, oldest first, with the log position up to which it equals each. */
  readonly ancestors: readonly { readonly timeline: string; readonly forkPosition: number }[];
  /** The SBE rules with which its log began, if they are known. Versions before 0.6.0 ran them until `sinceMs`. */
  readonly sbe?: { readonly rules: SbeRules; readonly sinceMs: number } | undefined;
}

/** The content of `identity.json`. It has no timeline until a quorum has accepted one. */
export interface IdentityRecord extends Pick<LogIdentity, 'ancestors' | 'sbe'> {
  readonly cluster?: string | undefined;
  readonly timeline?: string | undefined;
  /** The ids that the leader of a term has proposed. */
  readonly proposal?: { readonly cluster: string; readonly timeline: string; readonly termId: number } | undefined;
  /** How often the storage of each member was replaced, by member id. */
  readonly generations?: Readonly<Record<number, number>> | undefined;
}

/**
 * Returns undefined until the cluster has agreed on an identity: for new, restored or old data.
 * @throws AeronError INVALID_NODE_STATE when the file is damaged
 */
export function readIdentity(directory: MemberDirectory): LogIdentity | undefined {
  return identityIn(readIdentityRecord(directory));
}

export function identityIn({ cluster, timeline, ancestors, sbe }: IdentityRecord): LogIdentity | undefined {
  return cluster === undefined || timeline === undefined
    ? undefined
    : { cluster, timeline, ancestors, ...(sbe && { sbe }) };
}

/** @throws AeronError INVALID_NODE_STATE when the file is damaged */
export function readIdentityRecord(directory: MemberDirectory): IdentityRecord {
  const record = directory.has('identity.json')
    ? (recordIn(directory.read('identity.json')) ?? recordIn(directory.read('identity.copy')))
    : { ancestors: [] };
  if (record === undefined) {
    throw new AeronError(
      'INVALID_NODE_STATE',
      `${directory.path('identity.json')} is damaged and has no intact copy, so it is unknown which cluster the data belongs to. ` +
        `If this is the only member, delete the file. ${REPLACEMENT_ADVICE}`,
    );
  }
  return record;
}

export function writeIdentity(directory: MemberDirectory, identity: IdentityRecord): void {
  // A crash must not leave an outdated copy.
  directory.replace('identity.copy', undefined);
  directory.replace('identity.json', `${sealed(identity)}\n`);
}

/** Returns undefined for a damaged file. Those of versions before 0.7.0 have no checksum. */
function recordIn(text = ''): IdentityRecord | undefined {
  return hasChecksum(text) && unsealed(text) === undefined ? undefined : parseIdentity(text);
}

function hasChecksum(text: string): boolean {
  return text.includes('"checksum"');
}

/** Makes `identity.json` and its copy equal, which repairs the damaged one. On a full disk, that is left to the next call. */
export function mirrorIdentity(directory: MemberDirectory): void {
  const [text, copy] = [directory.read('identity.json'), directory.read('identity.copy')];
  const source = [text, copy].find((each) => recordIn(each) !== undefined);
  const intact = source === undefined || hasChecksum(source) ? source : sealed(parseIdentity(source) ?? {});
  try {
    if (!directory.has('identity.json')) {
      directory.replace('identity.copy', undefined);
    } else if (intact !== undefined) {
      if (text !== intact) {
        directory.replace('identity.json', `${intact}\n`);
      }
      if (copy !== intact) {
        directory.replace('identity.copy', undefined);
        directory.replace('identity.copy', `${intact}\n`);
      }
    }
  } catch (error) {
    if (!(error instanceof PlatformError && error.isDiskFull)) {
      throw error;
    }
  }
}

/**
 * Marks `target` as a fork of the log in `source`, which may be the same directory. Members with the same mark elect a
 * leader, which draws the id of the new timeline. Members of the former timeline are refused from now on.
 */
export function beginTimeline(source: MemberDirectory, target: MemberDirectory, forkPosition: number): void {
  const { cluster, timeline, ancestors, sbe } = readIdentityRecord(source);
  // Any member may start from it.
  target.replace('member-id', undefined);
  const isMarked = timeline === undefined && ancestors.at(-1)?.forkPosition === forkPosition;
  const all = isMarked ? ancestors : [...ancestors, { timeline: timeline ?? UNNAMED, forkPosition }];
  writeIdentity(target, {
    cluster,
    sbe,
    ancestors: all
      .slice(-MAX_ANCESTORS)
      .map((each) => ({ ...each, forkPosition: Math.min(each.forkPosition, forkPosition) })),
  });
}

/** Parses JSON from a file or a peer; undefined if it is invalid. */
export function parseIdentity(text: string): IdentityRecord | undefined {
  const isId = (id: unknown) => typeof id === 'string' && /^[0-9a-f]{16}$/.test(id);
  try {
    const { cluster, timeline, ancestors, proposal, generations, sbe }: IdentityRecord = JSON.parse(text);
    const isValid =
      (cluster === undefined
        ? timeline === undefined
        : isId(cluster) && isId(timeline ?? cluster) && timeline !== null) &&
      ancestors.length <= MAX_ANCESTORS &&
      ancestors.every((each) => isId(each.timeline) && Number.isSafeInteger(each.forkPosition)) &&
      (proposal === undefined ||
        (isId(proposal.cluster) && isId(proposal.timeline) && Number.isSafeInteger(proposal.termId))) &&
      (sbe === undefined || (SBE_RULES.includes(sbe.rules) && Number.isSafeInteger(sbe.sinceMs))) &&
      Object.values(generations ?? {}).every(Number.isSafeInteger);
    return isValid ? { cluster, timeline, ancestors, proposal, generations, ...(sbe && { sbe }) } : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Whether two logs can be on one timeline. Without an id, as for data of an earlier release or just after a restore, that takes
 * the same fork, or none.
 */
export function mayShareTimeline(a: IdentityRecord, b: IdentityRecord): boolean {
  const forkOf = ({ ancestors }: IdentityRecord) => `${ancestors.at(-1)?.timeline} ${ancestors.at(-1)?.forkPosition}`;
  return a.timeline === undefined || b.timeline === undefined ? forkOf(a) === forkOf(b) : a.timeline === b.timeline;
}

export function describeIdentity({ cluster, timeline, ancestors }: IdentityRecord): string {
  const parent = ancestors.at(-1);
  const fork = parent === undefined ? '' : ` (forked from ${parent.timeline} at position ${parent.forkPosition})`;
  return `cluster ${cluster ?? 'without id'}, timeline ${timeline ?? 'without id'}${fork}`;
}

/** The error for two holders of different histories, each with a name such as 'this standby'. */
export function identityMismatch(
  [name, identity]: readonly [string, IdentityRecord],
  [otherName, other]: readonly [string, IdentityRecord],
  advice: string,
): AeronError {
  return new AeronError(
    'IDENTITY_MISMATCH',
    `${name} has the data of ${describeIdentity(identity)}, but ${otherName} has that of ${describeIdentity(other)}: ${advice}`,
  );
}
