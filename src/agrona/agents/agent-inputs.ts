import { ReadySet, type WorkHint } from '../ready-set.ts';

/** A stream that an agent reads. */
export interface Input {
  readonly position: number;
  /** Whether a frame is waiting at the position. */
  readonly hasFrame: boolean;
}

interface Reading {
  readonly input: Input;
  lastPosition: number;
}

/** The streams of one Aeron client. They tell an `AgentLoop` whether the agent that owns the client has anything new to read. */
export class AgentInputs {
  /** Set by the agent in a duty cycle whose work leads to no further work, apart from frames that it has not read yet. */
  isFinished: boolean = false;
  /** Whether the agent should only handle its input in this duty cycle. The loop runs it for its periodic work after the reply. */
  defersPeriodicWork?: boolean = false;
  private readonly readings: Map<Input, Reading> = new Map();
  private readonly readySet: ReadySet<Reading> = new ReadySet({ readsData: true });

  /** Whether the agent needs another duty cycle. */
  get isRaised(): boolean {
    return this.readySet.hasWoken;
  }

  raise(): void {
    this.readySet.hasWoken = true;
  }

  /** @param hint without one, the agent never rests */
  add(input: Input, hint: WorkHint | undefined): void {
    const reading = { input, lastPosition: input.position };
    this.readings.set(input, reading);
    this.readySet.add(reading, hint);
  }

  /** Forgets a stream that has closed, or that the agent watches in `DispatchedAgent.hasInput`. */
  remove(input: Input): void {
    const reading = this.readings.get(input);
    if (reading !== undefined) {
      this.readings.delete(input);
      this.readySet.remove(reading);
      // Frees the entry, even if no loop ever ends a cycle.
      this.readySet.ready();
    }
  }

  /** An agent with unfinished work defers nothing, because its periodic work may be what it waits for. */
  beginCycle(isForInput: boolean = false): void {
    this.readySet.hasWoken = false;
    this.defersPeriodicWork = isForInput && this.isFinished;
    this.isFinished = false;
  }

  /**
   * A poll stops at its limit and at the end of a term, so the agent continues while it makes progress. If it leaves a frame
   * without any, it waits for something else, such as room in a publication.
   */
  endCycle(workCount: number): void {
    const { readySet } = this;
    let hasMore = workCount > 0 && !this.isFinished;
    const ready = readySet.ready();
    for (let i = 0; i < ready.length; i++) {
      const entry = ready[i]!;
      const { item, hint } = entry;
      if (hint === undefined) {
        hasMore = true;
      } else if (item.input.hasFrame) {
        // Some streams are only read by the periodic work.
        this.isFinished &&= !this.defersPeriodicWork;
        hasMore ||= this.defersPeriodicWork === true;
        const { position } = item.input;
        hasMore ||= workCount > 0 || position !== item.lastPosition;
        item.lastPosition = position;
        hint.expect();
      } else {
        readySet.rest(entry);
      }
    }
    readySet.hasWoken ||= hasMore;
    this.defersPeriodicWork = false;
  }
}
