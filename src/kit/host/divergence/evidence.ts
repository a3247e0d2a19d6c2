import { AeronError, AgentTerminationError } from '../../../agrona/internal.ts';
import { MemberDirectory, sealed, unsealed } from '../../../cluster/files/mod.ts';
import { type Cluster, DigestJournal, snapshotPositions } from '../../../cluster/service/mod.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { FileSystem } from '../../../platform/mod.ts';
import { hashOf } from '../../encoding/mod.ts';
import type { LogEntry } from '../machine/handler-context.ts';
import type { DisputedClaim } from './verifier.ts';

/** A state with more top-level fields is hashed as a whole. */
const MAX_FIELDS = 200;
const MAX_ORIGINS = 4;

/** A state that came from `state()` or a migration, before the first entry that was applied to it. */
interface Origin {
  readonly position: number;
  readonly nowMs: number;
  /** Hashes by path. A field that is added to the initial state later changes nothing that clients were told. */
  readonly fields: Readonly<Record<string, number>>;
}

interface Note {
  readonly origins?: readonly Origin[];
  /** The journal after this position contradicts a leader, so it is no evidence of what clients were told. */
  readonly disputedAfter?: number | undefined;
  /** The first claim that is not settled. */
  readonly dispute?: DisputedClaim | undefined;
  /** The position of a difference that an operator has accepted. */
  readonly acceptedAt?: number;
}

/** What a member has stored about the entries that it applied: `digests/` and `replay-digests` in its cluster directory. */
export class Evidence {
  readonly journal: DigestJournal;
  readonly #files: FileSystem;
  readonly #directory: MemberDirectory;

  constructor(cluster: Cluster) {
    const { files } = cluster.aeron.context.platform;
    const { clusterDir, serviceId } = cluster.context;
    const own = serviceId === 0 ? clusterDir : `${clusterDir}/service-${serviceId}`;
    this.#files = files;
    this.#directory = MemberDirectory.ofCluster(files, own);
    // `invalidate-latest-snapshot` makes a member start from the snapshot before the latest one.
    this.journal = new DigestJournal(
      files,
      this.#directory.path('digests'),
      () => snapshotPositions(cluster).at(-2) ?? 0,
    );
  }

  get note(): Note {
    const text = unguarded(() => this.#directory.read('replay-digests'));
    try {
      const note: Note = { ...JSON.parse(text ?? '{}') };
      // A damaged origin is no evidence. Those of earlier versions have no checksum.
      const isIntact = (origin: Origin): boolean =>
        !('checksum' in origin) || unsealed(JSON.stringify(origin)) !== undefined;
      return { ...note, origins: note.origins?.filter(isIntact) ?? [] };
    } catch (cause) {
      throw new AgentTerminationError(
        `${this.#directory.path('replay-digests')} is damaged. Check that this member has the code that it ran before, and delete the file`,
        { cause: new AeronError('INVALID_NODE_STATE', 'a file of the member cannot be read', { cause }) },
      );
    }
  }

  update(changes: Note): void {
    unguarded(() => {
      this.#files.makeDirectories(this.#directory.clusterDir);
      this.#directory.replace('replay-digests', JSON.stringify({ ...this.note, ...changes }));
    });
  }

  /** Returns a field that had another value when the entry was first applied; undefined if none had, or if it is new. */
  changedField({ position, nowMs, fields }: Origin): readonly [path: string, hash: number] | undefined {
    const noted = this.note.origins?.find((each) => each.position === position && each.nowMs === nowMs);
    return Object.entries(noted?.fields ?? {}).find(([path, hash]) => fields[path] !== hash);
  }

  addOrigin(origin: Origin, replaces: boolean): void {
    const { origins = [] } = this.note;
    const others = origins.filter(({ position, nowMs }) => position !== origin.position || nowMs !== origin.nowMs);
    if (replaces || others.length === origins.length) {
      this.update({ origins: [...others, JSON.parse(sealed(origin))].slice(-MAX_ORIGINS) });
    }
  }
}

export function originOf({ position, nowMs }: LogEntry, state: unknown): Origin {
  const hasFields =
    Object.prototype.toString.call(state) === '[object Object]' && Object.keys(state as object).length <= MAX_FIELDS;
  const hashes = hasFields
    ? Object.entries(state as object).map(([name, value]) => [`state.${name}`, hashOf(value, 0)])
    : [['the state', hashOf(state, 0)]];
  return { position, nowMs, fields: Object.fromEntries(hashes) };
}
