import { AeronError, MIB, messageOf } from '../../agrona/internal.ts';
import { type Cluster, containerStateOf } from '../../cluster/service/mod.ts';
import { unguarded } from '../../platform/guard/mod.ts';
import { lengthOfTables, Page, sharePages } from '../table/mod.ts';
import { captureState, isCheapToCapture } from './captured-state.ts';
import type { LogEntry } from './machine/handler-context.ts';
import type { ServiceCore } from './machine/service-core.ts';
import type { HeldPages } from './page-holds.ts';
import type { PageKeeper } from './page-keeper.ts';
import type { Copy, CopyMessage, CopyStart, ServiceThread } from './service-thread.ts';
import type { Switch } from './switch/switch.ts';

/** A page that calls have replaced exists three times: as it was, in the member, and in a copy that follows the log. */
const REPLACED_SHARE = 1 / 32;
const MIN_REPLACED_LENGTH = 16 * MIB;
const THREAD_LENGTH = 64 * MIB;

interface CopiedParts {
  readonly cluster: Cluster;
  readonly upgrade: Switch;
}

/** Where copies come from. They can answer at the position at which it was chosen, and at later ones. */
export interface Origin {
  /** Whether a copy of a new origin would need much less memory, or much less of the log. */
  readonly isOutdated: boolean;
  open(isBackground?: boolean): Copy;
  /** Call it after its copies are closed. */
  release(): void;
}

/**
 * Chooses the origin of each copy:
 *
 *     the present state       if it is nearly all tables and timers. The copy shares the pages, and gets the rest encoded.
 *     the latest snapshot     otherwise, because encoding would pause calls. The copy loads it, and replays the log.
 */
export class Copies {
  readonly #p: CopiedParts;
  readonly #thread: ServiceThread;
  /** Undefined if the copies of the thread cannot share pages. */
  readonly #keeper: PageKeeper | undefined;
  readonly #origins = new Set<PresentState>();

  constructor(parts: CopiedParts, thread: ServiceThread, keeper: PageKeeper | undefined) {
    this.#p = parts;
    this.#thread = thread;
    this.#keeper = keeper;
  }

  /**
   * Returns an origin, or else why there is no memory for a copy.
   * @param forQuery the entry of a query that is being applied. An unlogged one lies after the member's position.
   */
  choose(forQuery?: LogEntry): Origin | string {
    const isInEntry = forQuery?.position === this.#p.cluster.logPosition;
    const isShared = this.#canShare;
    const refusal = unguarded(() =>
      this.#thread.lackOfMemory(isShared ? sharingLength(this.#p.upgrade.core) : undefined),
    );
    if (refusal !== undefined || !isShared) {
      return refusal ?? fromSnapshot(this.#thread);
    }
    const origin: PresentState = new PresentState(this.#p, this.#thread, this.#keeper!, isInEntry, () =>
      this.#origins.delete(origin),
    );
    this.#origins.add(origin);
    return origin;
  }

  /** Outdates the present origins, which closes their idle copies. Those are quick to start again. */
  retire(): void {
    for (const origin of this.#origins) {
      origin.isRetired = true;
    }
  }

  /** Takes a step toward the start of a copy. Returns 1 if it has. */
  poll(): number {
    for (const origin of this.#origins) {
      if (origin.prepare()) {
        return 1;
      }
    }
    return 0;
  }

  /** In other phases, a state that is loaded would not behave like this one. */
  get #canShare(): boolean {
    const { core, isNew, otherVersion, phase } = this.#p.upgrade;
    const isSettled = !isNew && phase !== 'migrated' && otherVersion === undefined;
    return this.#keeper !== undefined && core.state.tables.size > 0 && isSettled && isCheapToCapture(core);
  }
}

/** Estimates the memory of a copy that shares the pages: its thread, the rest of the state with its encoding, and an object per page. */
function sharingLength({ dataLength, state }: ServiceCore): number {
  const tablesLength = lengthOfTables(state.tables);
  return THREAD_LENGTH + 4 * Math.max(0, dataLength - tablesLength) + tablesLength / 16;
}

function fromSnapshot(thread: ServiceThread): Origin {
  return { isOutdated: false, open: (isBackground) => thread.openCopy(isBackground), release() {} };
}

class PresentState implements Origin {
  isRetired: boolean = false;
  readonly #p: CopiedParts;
  readonly #thread: ServiceThread;
  readonly #core: ServiceCore;
  readonly #pausedAt: number;
  readonly #held: HeldPages;
  readonly #onRelease: () => void;
  /** `Page.createdLength` from which on it is outdated. */
  readonly #maxCreatedLength: number;
  #steps: Generator<unknown, CopyStart> | undefined;
  #start: CopyStart | AeronError | undefined;

  constructor(
    parts: CopiedParts,
    thread: ServiceThread,
    keeper: PageKeeper,
    isInEntry: boolean,
    onRelease: () => void,
  ) {
    const { cluster, upgrade } = parts;
    const { core } = upgrade;
    const container = containerStateOf(cluster, isInEntry);
    const started = isInEntry ? core.startedEntry(cluster.logPosition) : undefined;
    const { header, bytes } = captureState(core);
    const tablesLength = lengthOfTables(core.state.tables);
    const limit = tablesLength > MIN_REPLACED_LENGTH ? REPLACED_SHARE * tablesLength : Infinity;
    const held = keeper.holds.hold(core);
    this.#p = parts;
    this.#thread = thread;
    this.#core = core;
    this.#pausedAt = core.pausedAt;
    this.#held = held;
    this.#onRelease = onRelease;
    this.#maxCreatedLength = Page.createdLength + Math.max(MIN_REPLACED_LENGTH, limit);
    this.#steps = (function* () {
      const pages = yield* sharePages(keeper.arena, held.pages);
      return { container, state: { header, bytes: yield* bytes, pages, started } };
    })();
  }

  get isOutdated(): boolean {
    const { core } = this.#p.upgrade;
    const isSwitching = core !== this.#core || core.pausedAt !== this.#pausedAt;
    return isSwitching || this.isRetired || Page.createdLength > this.#maxCreatedLength;
  }

  /** Returns whether there was anything left to do. */
  prepare(): boolean {
    const steps = this.#steps;
    try {
      const step = steps?.next();
      this.#start = step?.done ? step.value : this.#start;
    } catch (cause) {
      this.#start = new AeronError('MEMORY_FULL', `the state cannot be shared: ${messageOf(cause)}`, { cause });
    }
    this.#steps = this.#start === undefined ? steps : undefined;
    return steps !== undefined;
  }

  open(isBackground?: boolean): Copy {
    let copy: Copy | undefined;
    const asked: Array<Parameters<Copy['ask']>[0]> = [];
    const waiting: Copy = {
      position: 0,
      ask: (question) => (copy === undefined ? void asked.push(question) : copy.ask(question)),
      take: (): CopyMessage | undefined => {
        const start = this.#start;
        if (AeronError.is(start)) {
          return { kind: 'failed', errors: [start] };
        }
        if (copy === undefined && start !== undefined) {
          copy = unguarded(() => this.#thread.openCopy(isBackground, start));
          asked.splice(0).forEach(waiting.ask);
        }
        if (copy !== undefined) {
          copy.position = waiting.position;
        }
        return copy?.take();
      },
      close: () => copy?.close(),
    };
    return waiting;
  }

  release(): void {
    this.#steps = undefined;
    this.#held.release();
    this.#onRelease();
  }
}
