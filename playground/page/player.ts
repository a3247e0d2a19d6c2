import { Recording } from '../recording.ts';
import type { Problem, Reply, Scene } from '../report.ts';
import { type Address, type Deed, LAST_MS, MAX_ACTIONS, type Story, TICK_MS, tickOf } from '../story.ts';
import { Simulator } from './simulator.ts';

/** Simulated seconds per real second. */
export const SPEEDS = [1 / 50, 1 / 5, 1] as const;
/** How far the simulation runs ahead of the picture, in real time. */
const LEAD_MS = 120;
/** The longest real time that one frame stands for. A tab in the background gets no frames. */
const MAX_FRAME_MS = 100;
/** The silence after which a worker is replaced for other code, is reported, and is ended. */
const REPLACE_AFTER_MS = 1000;
const REPORT_AFTER_MS = 4000;
const END_AFTER_MS = 30_000;
/** The moment to which the page goes with edited code: the first calls are about to be answered. */
const FIRST_ANSWERS_MS = 550;

const ENDLESS: Problem = {
  text: 'The code does not return. Is there an endless loop? Correct it, and the cluster starts again.',
  line: undefined,
};

/**
 * Plays a story. The worker simulates, and the page shows a moment of what it has recorded:
 *
 *     story ──▶ Simulator ──▶ reports ──▶ Recording ──▶ the picture at timeMs
 *
 * So looking back costs nothing. An action in the past makes another story, which the worker plays from its beginning.
 */
export class Player {
  story: Story;
  recording = new Recording();
  timeMs = 0;
  /** The latest moment of this recording that was shown. */
  seenMs = 0;
  speed: number = SPEEDS[1];
  isPlaying = false;
  /** The scene at `timeMs`, or the last one shown while the worker is on its way there. */
  scene: Scene | undefined;
  readonly #simulator = new Simulator(
    (reply) => this.#onReply(reply),
    (text) => this.#halt({ text: `The simulation has failed: ${text}`, line: undefined }),
  );
  readonly #listeners = new Set<() => void>();
  readonly #example: string;
  /** Counts the runs, so that late reports of an earlier one are recognized. */
  #take = 0;
  /** The run during which the worker got its last request. */
  #askedTake = 0;
  /** The time up to which the worker was asked to run. An action cannot be earlier without a new run. */
  #askedMs = 0;
  #isHalted = true;
  /** Edited code that the worker has not accepted or refused yet. */
  #edited: { readonly source: string; isAsked: boolean } | undefined;
  #problem: Problem | undefined;

  /** @param story a story with the example. Nothing runs before `open`. */
  constructor(story: Story) {
    this.story = story;
    this.#example = story.source;
  }

  /** Whether the worker has not reached the moment that the page is to show. */
  get isSeeking(): boolean {
    return !this.#isHalted && this.recording.endMs < tickOf(this.timeMs);
  }

  /** What is wrong with the edited code. */
  get problem(): Problem | undefined {
    const isEdited = this.#edited !== undefined || this.story.source !== this.#example;
    const isSilent = isEdited && this.#simulator.silentMs > REPORT_AFTER_MS;
    return isSilent ? ENDLESS : (this.#problem ?? this.recording.problem);
  }

  get canAct(): boolean {
    return !this.#isHalted && this.story.actions.length < MAX_ACTIONS && this.timeMs < LAST_MS;
  }

  /** The address of what the page shows. */
  get address(): Address {
    return { story: this.story, atMs: this.isPlaying ? undefined : tickOf(this.timeMs) };
  }

  /** Calls back after each frame. Returns a function that ends that. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  open({ story, atMs }: Address): void {
    this.#problem = undefined;
    this.#edited = undefined;
    this.#begin(story, atMs ?? 0);
    this.isPlaying = atMs === undefined;
  }

  /** Shows a story without running any of it. */
  hold(story: Story): void {
    this.open({ story, atMs: 0 });
    this.#isHalted = true;
    this.scene = undefined;
  }

  /** Begins again with other code. If that cannot be loaded, the story continues with the code that it has. */
  edit(source: string): void {
    this.#edited = { source, isAsked: false };
  }

  /** Lets time run, from the beginning if the story is over. */
  play(): void {
    this.isPlaying = true;
    this.timeMs %= LAST_MS;
  }

  /** Stops time at a moment. */
  stopAt(timeMs: number): void {
    this.isPlaying = false;
    this.#seek(tickOf(timeMs));
  }

  #seek(timeMs: number): void {
    this.timeMs = Math.max(0, Math.min(LAST_MS, timeMs));
  }

  /** Does something now. What was to come later in the story is dropped. */
  act(...deeds: readonly Deed[]): void {
    if (!this.canAct) {
      return;
    }
    const isPast = tickOf(this.timeMs) < tickOf(this.seenMs);
    const atMs = isPast ? tickOf(this.timeMs) : Math.max(this.#askedMs, tickOf(this.timeMs));
    const kept = this.story.actions.filter((action) => (isPast ? action.atMs < atMs : action.atMs <= atMs));
    const actions = [...kept, ...deeds.map((deed) => ({ ...deed, atMs }))].slice(0, MAX_ACTIONS);
    this.story = { ...this.story, actions };
    if (isPast) {
      this.#begin(this.story, atMs);
    }
    this.#seek(atMs + TICK_MS);
  }

  /** Lets the real time of one frame pass. */
  advance(elapsedMs: number): void {
    if (this.isPlaying && !this.isSeeking && !this.#isHalted) {
      const nextMs = this.timeMs + Math.min(elapsedMs, MAX_FRAME_MS) * this.speed;
      this.#seek(Math.max(this.timeMs, Math.min(nextMs, this.recording.endMs)));
      this.isPlaying = this.timeMs < LAST_MS;
    }
    if (!this.isSeeking) {
      this.scene = this.recording.sceneAt(this.timeMs);
      this.seenMs = Math.max(this.seenMs, this.timeMs);
    }
    this.#watchWorker();
    this.#ask();
    for (const listener of this.#listeners) {
      listener();
    }
  }

  #begin(story: Story, timeMs: number): void {
    if (story.members !== this.scene?.members.length) {
      this.scene = undefined;
    }
    this.story = story;
    this.recording = new Recording();
    this.timeMs = timeMs;
    this.seenMs = 0;
    this.#askedMs = 0;
    this.#take++;
    this.#isHalted = false;
  }

  /** Ends a worker that does not answer: soon if the reader has asked for something else, otherwise much later. */
  #watchWorker(): void {
    const { silentMs } = this.#simulator;
    const isOfThisRun = this.#askedTake === this.#take;
    if (silentMs > REPLACE_AFTER_MS && (!isOfThisRun || this.#edited?.isAsked === false)) {
      this.#simulator.end();
      this.#isHalted ||= isOfThisRun;
    } else if (silentMs > END_AFTER_MS) {
      this.#halt(ENDLESS);
    }
  }

  #halt(problem: Problem): void {
    this.#simulator.end();
    this.#edited = undefined;
    this.#isHalted = true;
    this.#problem = problem;
  }

  #ask(): void {
    if (this.#simulator.isBusy) {
      return;
    }
    this.#askedTake = this.#take;
    if (this.#edited !== undefined) {
      this.#edited.isAsked = true;
      this.#simulator.ask({ kind: 'check', source: this.#edited.source });
      return;
    }
    const leadMs = this.isPlaying ? LEAD_MS * this.speed + TICK_MS : 0;
    const untilMs = Math.min(LAST_MS, tickOf(this.timeMs + leadMs));
    if (!this.#isHalted && untilMs > this.recording.endMs) {
      this.#askedMs = Math.max(this.#askedMs, untilMs);
      this.#simulator.ask({ kind: 'run', take: this.#take, story: this.story, untilMs });
    }
  }

  #onReply(reply: Reply): void {
    if (reply.kind === 'checked') {
      this.#onChecked(reply.source, reply.problem);
    } else if (reply.take === this.#take && reply.kind === 'ran') {
      this.recording.add(reply.report);
    } else if (reply.take === this.#take && reply.kind === 'failed') {
      this.#halt(reply.problem);
    }
    this.#ask();
  }

  #onChecked(source: string, problem: Problem | undefined): void {
    if (source !== this.#edited?.source) {
      return;
    }
    this.#edited = undefined;
    this.#problem = problem;
    if (problem === undefined && (source !== this.story.source || this.#isHalted)) {
      this.#begin({ ...this.story, actions: [], source }, FIRST_ANSWERS_MS);
      this.isPlaying = true;
    }
  }
}
