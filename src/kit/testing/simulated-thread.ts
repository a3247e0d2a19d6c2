import { AeronError, MILLISECOND_NS } from '../../agrona/internal.ts';
import type { Cluster } from '../../cluster/service/mod.ts';
import { LogCopy, reasonOf, type SavedService } from '../../replay/mod.ts';
import type { Draw } from '../../simulation/internal.ts';
import type { AnyService } from '../definition/mod.ts';
import {
  type Copy,
  type CopyMessage,
  type CopyRequest,
  type CopyStart,
  KitService,
  type ServiceThread,
  WHOLE_STATE,
} from '../host/mod.ts';

/** The share of queries that take too long for the thread of the service. */
const SLOW = 0.1;
const MAX_DELAY_MS = 100;

type Original = Pick<KitService, 'answer'> & { readonly cluster?: Cluster };

interface Asked {
  readonly answer: () => unknown;
  readonly dueNs: number;
  hasBegun: boolean;
}

/**
 * The thread of a simulated member. It interrupts some queries, and a copy of the service answers them later, or takes a
 * snapshot, as for a service of `serve`.
 */
export class SimulatedThread implements ServiceThread {
  readonly heap: ServiceThread['heap'] = { share: 0, collect() {} };
  readonly #draw: Draw;
  readonly #nowNs: () => number;
  readonly #service: () => Original;
  readonly #onDisk: (() => AnyService) | undefined;

  /**
   * @param onDisk returns the definition that a new copy loads. With it, copies replay the member's files and are verified, as real
   *   ones are. Without it, the member answers in their place.
   */
  constructor(draw: Draw, nowNs: () => number, service: () => Original, onDisk?: () => AnyService) {
    this.#onDisk = onDisk;
    this.#draw = draw;
    this.#nowNs = nowNs;
    this.#service = service;
  }

  get answersFromLaterState(): boolean {
    return this.#onDisk === undefined;
  }

  get sharesPages(): boolean {
    return this.#onDisk !== undefined;
  }

  lackOfMemory(): undefined {}

  runWithin(_limitMs: number, task: () => void): boolean {
    task();
    return !this.#draw.chance(SLOW);
  }

  openCopy(_isBackground?: boolean, start?: CopyStart): Copy {
    let asked: Asked[] = [];
    const replayed = this.#onDisk && new ReplayedCopy(this.#onDisk(), this.#service().cluster!, start);
    return {
      position: 0,
      ask: ({ position, question }) => {
        const dueNs = this.#nowNs() + this.#draw.between(0, MAX_DELAY_MS) * MILLISECOND_NS;
        const answer = replayed
          ? () => replayed.answer(question as CopyRequest, position)
          : this.#answerLater(question);
        asked.push({ answer, dueNs, hasBegun: false });
      },
      take: (): CopyMessage | undefined => {
        const next = asked[0];
        if (next === undefined || this.#nowNs() < next.dueNs) {
          return undefined;
        }
        if (!next.hasBegun) {
          next.hasBegun = true;
          return { kind: 'begins' };
        }
        asked.shift();
        try {
          return { kind: 'answer', answer: next.answer(), elapsedMs: MAX_DELAY_MS, errors: [] };
        } catch (error) {
          const reason = reasonOf(error);
          if (!AeronError.is(reason)) {
            throw error;
          }
          return { kind: 'failed', errors: [reason] };
        }
      },
      close: () => {
        asked = [];
        replayed?.close();
      },
    };
  }

  /** A snapshot has the state of the present position, and a query that of its answer. */
  #answerLater(question: unknown): () => unknown {
    if (question === WHOLE_STATE) {
      const state = this.#service().answer(WHOLE_STATE);
      return () => state;
    }
    return () => this.#service().answer(question as CopyRequest);
  }
}

class ReplayedCopy {
  readonly #service: KitService;
  readonly #member: Cluster;
  readonly #saved: SavedService | undefined;
  #log: LogCopy | undefined;

  constructor(definition: AnyService, member: Cluster, start: CopyStart | undefined) {
    this.#service = new KitService(definition, [], undefined, { role: 'copy' });
    this.#member = member;
    this.#saved = start && { container: start.container, messages: [] };
    if (start !== undefined) {
      this.#service.startFrom(start.state);
    }
  }

  answer(request: CopyRequest, position: number): unknown {
    const { aeron, context } = this.#member;
    const { clusterDir, appVersion } = context;
    const directories = { clusterDir, archiveDir: clusterDir.slice(0, clusterDir.lastIndexOf('/') + 1) };
    const options = { clusteredService: this.#service, clusterDir, appVersion };
    this.#log ??= new LogCopy(aeron.context.platform, directories, options, () => {}, this.#saved ?? position);
    this.#log.follow(position);
    return this.#service.answer(request);
  }

  close(): void {
    this.#log?.close();
    this.#log = undefined;
  }
}
