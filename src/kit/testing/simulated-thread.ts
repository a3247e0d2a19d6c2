import { MILLISECOND_NS } from '../../agrona/internal.ts';
import type { Draw } from '../../simulation/internal.ts';
import {
  type Copy,
  type CopyMessage,
  type CopyQuestion,
  type KitService,
  type ServiceThread,
  TRY_MIGRATION,
  WHOLE_STATE,
} from '../host/mod.ts';

/** The share of queries that take too long for the thread of the service. */
const SLOW = 0.1;
const MAX_DELAY_MS = 100;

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
  readonly hasRoomForCopy = true;
  readonly #draw: Draw;
  readonly #nowNs: () => number;
  readonly #service: () => Pick<KitService, 'answer'>;

  constructor(draw: Draw, nowNs: () => number, service: () => Pick<KitService, 'answer'>) {
    this.#draw = draw;
    this.#nowNs = nowNs;
    this.#service = service;
  }

  runWithin(_limitMs: number, task: () => void): boolean {
    task();
    return !this.#draw.chance(SLOW);
  }

  openCopy(): Copy {
    let asked: Asked[] = [];
    return {
      position: 0,
      ask: ({ question }) => {
        const dueNs = this.#nowNs() + this.#draw.between(0, MAX_DELAY_MS) * MILLISECOND_NS;
        asked.push({ answer: this.#answerLater(question), dueNs, hasBegun: false });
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
        return { kind: 'answer', answer: next.answer(), elapsedMs: MAX_DELAY_MS, errors: [] };
      },
      close: () => {
        asked = [];
      },
    };
  }

  /** A snapshot has the state of the present position, and a query that of its answer. */
  #answerLater(question: unknown): () => unknown {
    if (question === WHOLE_STATE) {
      const state = this.#service().answer(WHOLE_STATE);
      return () => state;
    }
    if (question === TRY_MIGRATION) {
      return () => this.#service().answer(TRY_MIGRATION);
    }
    return () => this.#service().answer(question as CopyQuestion);
  }
}
