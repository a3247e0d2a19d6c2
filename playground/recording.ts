import { type Answer, type Call, emptyReport, type Message, type Report, type Scene, type Timed } from './report.ts';
import { TICK_MS } from './story.ts';

/** No message travels longer. */
const LONGEST_FLIGHT_MS = 250;

/** All that has happened in a run so far. It tells what any moment of it looks like. */
export class Recording {
  readonly #all = emptyReport();
  /** The answers by the indexes of their calls. */
  readonly #answers = new Map<number, Answer>();

  /** The time up to which it is complete; negative while it is empty. */
  get endMs(): number {
    return (this.#all.hashes.length - 1) * TICK_MS;
  }

  get notes(): Readonly<Report['notes']> {
    return this.#all.notes;
  }

  /** The first error of the edited code. */
  get problem(): Report['problems'][number] | undefined {
    return this.#all.problems[0];
  }

  add(report: Report): void {
    for (const list of Object.keys(report) as (keyof Report)[]) {
      for (const item of report[list]) {
        (this.#all[list] as unknown[]).push(item);
      }
    }
    for (const answer of report.answers) {
      this.#answers.set(answer.call, answer);
    }
  }

  sceneAt(timeMs: number): Scene | undefined {
    return this.#all.scenes[countUntil(this.#all.scenes, timeMs) - 1];
  }

  hashAt(timeMs: number): string | undefined {
    return this.#all.hashes[Math.floor(timeMs / TICK_MS)];
  }

  /** The messages that are on their way. */
  messagesAt(timeMs: number): Message[] {
    const { messages } = this.#all;
    return messages
      .slice(countUntil(messages, timeMs - LONGEST_FLIGHT_MS), countUntil(messages, timeMs))
      .filter((message) => timeMs < message.timeMs + message.durationMs);
  }

  /** The numbers of calls that were made and answered, and of notes. */
  countsAt(timeMs: number): { readonly calls: number; readonly answers: number; readonly notes: number } {
    const { calls, answers, notes } = this.#all;
    return {
      calls: countUntil(calls, timeMs),
      answers: countUntil(answers, timeMs),
      notes: countUntil(notes, timeMs),
    };
  }

  /** The latest calls, the oldest first, each with its answer if that has arrived. */
  callsAt(timeMs: number, count: number): (Call & { readonly index: number; readonly answer: Answer | undefined })[] {
    const end = countUntil(this.#all.calls, timeMs);
    const start = Math.max(0, end - count);
    return this.#all.calls.slice(start, end).map((call, offset) => {
      const answer = this.#answers.get(start + offset);
      return { ...call, index: start + offset, answer: answer && answer.timeMs <= timeMs ? answer : undefined };
    });
  }
}

/** The number of items that are not later than a time. */
function countUntil(items: readonly Timed[], timeMs: number): number {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    [low, high] = items[middle]!.timeMs <= timeMs ? [middle + 1, high] : [low, middle];
  }
  return low;
}
