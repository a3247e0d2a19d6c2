import type { Story } from './story.ts';

/** What has happened in some ticks of a story. Each list is in the order of its times. */
export interface Report {
  /** A scene for each tick in which something visible has changed. */
  readonly scenes: Scene[];
  readonly messages: Message[];
  readonly calls: Call[];
  readonly answers: Answer[];
  readonly notes: Note[];
  /** The errors of the edited code. */
  readonly problems: (Problem & Timed)[];
  /** The trace hash of the world at the end of each tick. */
  readonly hashes: string[];
}

export interface Timed {
  readonly timeMs: number;
}

export interface Scene extends Timed {
  readonly members: readonly MemberView[];
  /** The conditions of the links, in the order of `linksOf`. */
  readonly links: readonly LinkCondition[];
}

export type LinkCondition = 'fine' | 'slow' | 'cut';

export type Role = 'leader' | 'follower' | 'electing' | 'candidate' | 'elected' | 'joining' | 'paused' | 'dead';

export interface MemberView {
  readonly role: Role;
  /** The state of its service, as text. */
  readonly state: string;
  readonly log: LogView;
}

/** The log on the disk of a member, counted in entries. */
export interface LogView {
  readonly length: number;
  readonly committed: number;
  readonly terms: readonly { readonly id: number; readonly firstIndex: number }[];
}

export type MessageKind = 'call' | 'answer' | 'entry' | 'election' | 'position';

/** A datagram with a message of the cluster. */
export interface Message extends Timed {
  readonly from: number;
  readonly to: number;
  readonly kind: MessageKind;
  readonly name: string;
  readonly durationMs: number;
  readonly isLost: boolean;
}

/** A call of the client, such as 'deposit(5)'. */
export interface Call extends Timed {
  readonly text: string;
}

export interface Answer extends Timed {
  /** The index of its call. */
  readonly call: number;
  readonly kind: 'result' | 'rejection' | 'error';
  readonly text: string;
}

/** An action of the reader, or what has come of it, as a sentence. */
export interface Note extends Timed {
  readonly kind: 'harm' | 'repair' | 'leader' | 'news';
  readonly text: string;
}

export interface Problem {
  readonly text: string;
  /** The line of the source, counted from 1. */
  readonly line: number | undefined;
}

/** What the page asks of its worker, one thing at a time. */
export type Request =
  | { readonly kind: 'check'; readonly source: string }
  /** The worker continues its run if `take` is that of the request before, and begins the story again otherwise. */
  | { readonly kind: 'run'; readonly take: number; readonly story: Story; readonly untilMs: number };

export type Reply =
  | { readonly kind: 'checked'; readonly source: string; readonly problem: Problem | undefined }
  /** The report may end before `untilMs`. */
  | { readonly kind: 'ran'; readonly take: number; readonly report: Report }
  | { readonly kind: 'failed'; readonly take: number; readonly problem: Problem };

export function emptyReport(): Report {
  return { scenes: [], messages: [], calls: [], answers: [], notes: [], problems: [], hashes: [] };
}
