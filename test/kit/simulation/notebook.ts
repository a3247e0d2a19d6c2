import type { Context, Service, ServiceLimits } from '../../../src/kit/definition/mod.ts';
import { defineService, Rejection, topic } from '../../../src/kit/mod.ts';

export const TOPICS = ['news', 'ticks'] as const;
export type TopicName = (typeof TOPICS)[number];

/** One thing that a handler does. Texts are given by their lengths. */
export type Step =
  | { readonly what: 'write'; readonly key: string; readonly length: number }
  | { readonly what: 'erase' | 'price' | 'push' | 'splice' | 'unmark' | 'cancel'; readonly key: string }
  | { readonly what: 'after' | 'every' | 'at'; readonly key?: string; readonly ms: number; readonly job: Job }
  | { readonly what: 'publish'; readonly topic: TopicName; readonly length: number }
  | { readonly what: 'reject' | 'throw'; readonly length: number };

/** The input of a command, or the payload of a timer. */
export interface Job {
  readonly id: string;
  readonly steps: readonly Step[];
  /** The length of the text in its result. */
  readonly length: number;
}

export interface Message {
  readonly id: string;
  readonly text: string;
}

export const newNotebook = () => ({
  /** The number of jobs that have succeeded. */
  version: 0,
  upgrades: 0,
  notes: new Map<string, { text: string }>(),
  prices: {} as Record<string, number>,
  list: [] as string[],
  mark: undefined as { key: string } | undefined,
});
export type Notebook = ReturnType<typeof newNotebook>;

/** The whole state, in a short text. */
export function summaryOf({ version, upgrades, notes, prices, list, mark }: Notebook): string {
  const lengths = [...notes].map(([key, { text }]) => `${key}:${text.length}`);
  return JSON.stringify([version, upgrades, lengths, Object.entries(prices).sort(), list, mark]);
}

/** Notepad begins a text like this. */
export const textOf = (length: number): string => '\ufeff'.padEnd(length, 'x');

/** The handler of the command and of the timer. It runs on the state of the members, and on the plain data of the model. */
export function work(state: Notebook, { id, steps, length }: Job, context: Omit<Context, 'random' | 'caller'>) {
  const cancelled: boolean[] = [];
  for (const step of steps) {
    switch (step.what) {
      case 'write':
        state.notes.set(step.key, { text: textOf(step.length) });
        break;
      case 'erase':
        state.notes.delete(step.key);
        break;
      case 'price':
        state.prices[`101.${step.key}`] = state.version;
        break;
      case 'push':
        state.mark = { key: step.key };
        state.list = [...state.list.slice(-4), step.key];
        break;
      case 'splice':
        Array.prototype.splice.call(state.list, 1, 1);
        break;
      case 'unmark':
        state.mark = undefined;
        break;
      case 'cancel':
        cancelled.push(context.cancel(step.key));
        break;
      case 'after':
      case 'every':
      case 'at': {
        const when = step.what === 'at' ? context.now + step.ms : step.ms;
        context[step.what](when, 'work', step.job, step.key === undefined ? {} : { key: step.key });
        break;
      }
      case 'publish':
        context.publish(step.topic, { id, text: textOf(step.length) });
        break;
      case 'reject':
        throw new Rejection('NO', { prices: state.prices, text: textOf(step.length) });
      case 'throw':
        throw new Error('a slip');
    }
  }
  return { version: ++state.version, prices: state.prices, cancelled, text: textOf(length) };
}

/** What differs between versions of the service. */
export interface Release {
  readonly version: number;
  readonly limits: Omit<ServiceLimits, 'queryTimeoutMs' | 'keyTimeoutMs' | 'maxKeysLength'>;
  readonly history: number;
}

/** A function that each run of a command or timer calls, before it has changed anything. */
export type Observer = (kind: 'command' | 'timer', state: Notebook, job: Job, context: Context) => void;

export function defineNotebook({ version, limits, history }: Release, observe: Observer, previous?: Service) {
  const observed = (kind: 'command' | 'timer') => (state: Notebook, job: Job, context: Context) => {
    observe(kind, state, job, context);
    return work(state, job, context);
  };
  const upgrade = (state: Notebook) => void state.upgrades++;
  const migrate = Object.fromEntries(Array.from({ length: version - 1 }, (_, i) => [i + 1, upgrade]));
  return defineService({
    name: 'notebook',
    version,
    drops: Object.fromEntries(Object.keys(migrate).map((step) => [step, ['upgrades']])),
    limits,
    state: newNotebook,
    commands: { work: observed('command') },
    queries: {
      read: (state, length: number) => ({ version: state.version, summary: summaryOf(state), text: textOf(length) }),
    },
    timers: { work: observed('timer') },
    topics: { news: topic<Message>({ history }), ticks: topic<Message>({ history }) },
    migrate,
    previous,
  });
}
