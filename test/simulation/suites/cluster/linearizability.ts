import { InvariantError } from '../../../../src/simulation/invariant-error.ts';

/** One call of a client: its input, its output, and when it happened. */
export interface Operation<I, O> {
  readonly client: string;
  readonly input: I;
  /** undefined when there was no answer: the call may have taken effect at any time since, or never. */
  readonly output: O | undefined;
  readonly invokedNs: number;
  /** Infinity when there was no answer. */
  readonly returnedNs: number;
}

/** The behaviour of the object when only one client at a time uses it. */
export interface SequentialModel<S, I, O> {
  readonly initial: S;
  /** The state after `input`; undefined when that cannot produce `output`. An undefined output matches any state. */
  step(state: S, input: I, output: O | undefined): S | undefined;
  /** A key that is equal for equal states. */
  keyOf(state: S): string;
}

/** The search fails after this many steps, since it would take too long. */
const MAX_STEPS = 5_000_000;

/**
 * Decides whether the history is linearizable: whether there is an order of all operations that explains every output,
 * and in which each operation happens between its invocation and its return. The algorithm is that of Wing and Gong,
 * with Lowe's cache of visited configurations:
 *
 *     go through invocations and returns by time
 *       invocation  try to apply the operation now: remove both of its events, and start again from the first event
 *       return      its operation should have been applied already: undo the last one
 *
 * @returns undefined when the history is linearizable; otherwise the longest partial order that was found
 * @throws InvariantError when `MAX_STEPS` are not enough to decide
 */
export function findNonlinearizable<S, I, O>(
  model: SequentialModel<S, I, O>,
  operations: readonly Operation<I, O>[],
): readonly Operation<I, O>[] | undefined {
  const history = operations.toSorted((a, b) => a.invokedNs - b.invokedNs);
  const head = newEventList(history);
  const seen = new Set<string>();
  const linearized = new Uint8Array(history.length);
  const stack: { readonly event: Event; readonly state: S }[] = [];
  let state = model.initial;
  let longest: number[] = [];
  let event = head.next;
  let toReturn = history.filter(({ returnedNs }) => returnedNs !== Infinity).length;
  let steps = 0;
  while (toReturn > 0) {
    if (++steps > MAX_STEPS) {
      throw new InvariantError(
        `${MAX_STEPS} steps are not enough to decide whether ${history.length} operations are linearizable`,
      );
    }
    if (event?.isInvocation) {
      const { input, output } = history[event.index]!;
      const next = model.step(state, input, output);
      if (next !== undefined && isNew(seen, linearized, event.index, model.keyOf(next))) {
        stack.push({ event, state });
        state = next;
        linearized[event.index] = 1;
        toReturn -= event.match === undefined ? 0 : 1;
        takeOut(event);
        event = head.next;
      } else {
        event = event.next;
      }
      continue;
    }
    if (stack.length > longest.length) {
      longest = stack.map((tried) => tried.event.index);
    }
    const last = stack.pop();
    if (last === undefined) {
      return longest.map((index) => history[index]!);
    }
    state = last.state;
    linearized[last.event.index] = 0;
    toReturn += last.event.match === undefined ? 0 : 1;
    putBack(last.event);
    event = last.event.next;
  }
  return undefined;
}

/** An invocation or a return, in a linked list by time. */
interface Event {
  readonly index: number;
  readonly isInvocation: boolean;
  /** The return that belongs to an invocation; undefined when there was none. */
  match: Event | undefined;
  previous: Event | undefined;
  next: Event | undefined;
}

/**
 * Returns the head of the list, which is not an event. Of events at the same time, invocations come first, since their
 * operations may overlap.
 */
function newEventList(history: readonly Operation<unknown, unknown>[]): Event {
  const timed: { readonly timeNs: number; readonly event: Event }[] = [];
  for (const [index, { invokedNs, returnedNs }] of history.entries()) {
    const invocation = newEvent(index, true);
    timed.push({ timeNs: invokedNs, event: invocation });
    if (returnedNs !== Infinity) {
      invocation.match = newEvent(index, false);
      timed.push({ timeNs: returnedNs, event: invocation.match });
    }
  }
  timed.sort((a, b) => a.timeNs - b.timeNs || Number(b.event.isInvocation) - Number(a.event.isInvocation));
  const head = newEvent(-1, false);
  let last = head;
  for (const { event } of timed) {
    event.previous = last;
    last.next = event;
    last = event;
  }
  return head;
}

function newEvent(index: number, isInvocation: boolean): Event {
  return { index, isInvocation, match: undefined, previous: undefined, next: undefined };
}

function takeOut(invocation: Event): void {
  unlink(invocation);
  if (invocation.match !== undefined) {
    unlink(invocation.match);
  }
}

/** Restores the events in the opposite order of their removal, so that their neighbours are correct. */
function putBack(invocation: Event): void {
  if (invocation.match !== undefined) {
    link(invocation.match);
  }
  link(invocation);
}

function unlink(event: Event): void {
  event.previous!.next = event.next;
  if (event.next !== undefined) {
    event.next.previous = event.previous;
  }
}

function link(event: Event): void {
  event.previous!.next = event;
  if (event.next !== undefined) {
    event.next.previous = event;
  }
}

/**
 * Whether this set of operations has not led to this state before. In the order of their invocations, all operations up to
 * some point belong to the set, and none from another point on, so that only those between the two are compared.
 */
function isNew(seen: Set<string>, linearized: Uint8Array, index: number, stateKey: string): boolean {
  linearized[index] = 1;
  const firstOpen = linearized.indexOf(0);
  const between = firstOpen < 0 ? '' : linearized.subarray(firstOpen, linearized.lastIndexOf(1) + 1).join('');
  const key = `${firstOpen} ${between} ${stateKey}`;
  linearized[index] = 0;
  if (seen.has(key)) {
    return false;
  }
  seen.add(key);
  return true;
}
