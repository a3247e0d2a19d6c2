import { mismatch, type Show } from './show-bytes.ts';

/** Something that a service has sent, requested or written to a snapshot. */
export interface Output {
  readonly label: string;
  readonly bytes?: Uint8Array;
  readonly sessionId?: number;
  /** Without a deadline, the timer is cancelled. */
  readonly timer?: { readonly id: bigint; readonly deadline?: bigint };
}

/** What one instance of a service did in one callback. */
export class Behavior {
  /** Messages to clients, and requests to close their sessions. */
  readonly replies: Output[] = [];
  /** Timers and messages to the cluster, which must be the same on all members. */
  readonly requests: Output[] = [];
  /** The sessions whose last offer failed. */
  readonly unreached = new Set<number>();
  /** What an offer has thrown, which the service may have caught. */
  offerError: unknown;
  /** The messages of a snapshot after the callback. */
  state: readonly Uint8Array[] = [];
  /** Whether the replies may be this member's own: an offer failed, or the service read `memberId`. */
  hasLocalReplies = false;
  /** Whether the instance has ever asked for its role or its member id, or is told the role. */
  knowsRole = false;
  readonly show: Show;

  constructor(show: Show) {
    this.show = show;
  }
}

/** Describes the first difference in two lines, one for each name. Returns undefined if there is none. */
export function findDifference(
  names: readonly [string, string],
  a: Behavior,
  b: Behavior,
  mayOmitReplies = false,
): string | undefined {
  return (
    findReplyDifference(names, a, b, mayOmitReplies) ??
    findRequestDifference(names, a.requests, b.requests, a.show) ??
    findStateDifference(names, a.state, b.state, a.show)
  );
}

/** Like `findDifference`, for the replies alone. */
export function findReplyDifference(
  names: readonly [string, string],
  a: Behavior,
  b: Behavior,
  mayOmitReplies: boolean,
): string | undefined {
  const skipsReplies =
    a.hasLocalReplies ||
    b.hasLocalReplies ||
    (mayOmitReplies && (isPartOf(a.replies, b.replies) || isPartOf(b.replies, a.replies)));
  return skipsReplies ? undefined : compare(names, a.replies, b.replies, 'sends no such reply', a.show);
}

/** Like `findDifference`, for timers and messages to the cluster. */
export function findRequestDifference(
  names: readonly [string, string],
  a: readonly Output[],
  b: readonly Output[],
  show: Show,
): string | undefined {
  return compare(names, a, b, 'does not', show);
}

/** Returns the requests without the content of the messages. */
export function withoutContent(requests: readonly Output[]): Output[] {
  return requests.map(({ label }) => ({ label }));
}

/** Like `findDifference`. The order of the messages is ignored, because loading a collection may change it. */
export function findStateDifference(
  names: readonly [string, string],
  a: readonly Uint8Array[],
  b: readonly Uint8Array[],
  show: Show,
): string | undefined {
  if (a.length === b.length && a.every((bytes, index) => mismatch(bytes, b[index]!) < 0)) {
    return undefined;
  }
  return compare(names, surplus(a, b), surplus(b, a), 'has no such message in its snapshot', show);
}

function surplus(messages: readonly Uint8Array[], others: readonly Uint8Array[]): Output[] {
  const counts = new Map<string, number>();
  const add = (bytes: Uint8Array, amount: number): number => {
    const key = bytes.join();
    const count = (counts.get(key) ?? 0) + amount;
    counts.set(key, count);
    return count;
  };
  for (const bytes of others) {
    add(bytes, 1);
  }
  return messages.filter((bytes) => add(bytes, -1) < 0).map((bytes) => ({ label: 'has in its snapshot', bytes }));
}

function compare(
  names: readonly [string, string],
  a: readonly Output[],
  b: readonly Output[],
  absent: string,
  showBytes: Show,
): string | undefined {
  const index = (a.length > b.length ? a : b).findIndex((_, each) => !isSame(a[each], b[each]));
  if (index < 0) {
    return undefined;
  }
  const [first, second] = [a[index], b[index]];
  const offset = first?.bytes && second?.bytes ? mismatch(first.bytes, second.bytes) : -1;
  const show = (output: Output | undefined): string =>
    output?.bytes === undefined ? (output?.label ?? absent) : `${output.label} ${showBytes(output.bytes, offset)}`;
  const place = offset < 0 ? '' : `\n  (the first difference is at byte ${offset})`;
  return `  ${names[0]} ${show(first)}\n  ${names[1]} ${show(second)}${place}`;
}

function isSame(a: Output | undefined, b: Output | undefined): boolean {
  return a?.label === b?.label && (a?.bytes === undefined || mismatch(a.bytes, b!.bytes!) < 0);
}

function isPartOf(part: readonly Output[], whole: readonly Output[]): boolean {
  return whole.reduce((found, output) => found + Number(isSame(part[found], output)), 0) === part.length;
}
