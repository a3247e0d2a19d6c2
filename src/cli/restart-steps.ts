import { setTimeout } from 'node:timers/promises';
import { printable } from '../agrona/internal.ts';
import { encodeClusterMembers, parseClusterMembers } from '../cluster/consensus/mod.ts';
import { UsageError } from './arguments.ts';
import { MemberLogs } from './member-logs.ts';

/** A member has caught up if it has what the leader had this long ago, in milliseconds. */
const LAG_MS = 500;

type Members = ReturnType<typeof parseClusterMembers>;

/** What is known about a member that answers. */
export interface Sighting {
  /** Its option `clusterMembers`. */
  readonly members: string;
  readonly leaderId: number;
  readonly hasCaughtUp: boolean;
}

/**
 * The change of a static list of members by restarts, one member at a time. As the lists differ by one member, every majority
 * of the one shares a member with every majority of the other, so members with both lists can run side by side.
 */
export class RestartSteps {
  readonly #old: string;
  readonly #new: string;
  /** The members that are in both lists. */
  readonly #staying: readonly number[];
  /** The member that is in only one list. */
  readonly #changed: number;
  readonly #isAdded: boolean;
  readonly #all: Members;

  /** @throws UsageError unless one list is the other with one more member */
  constructor(oldList: string, newList: string) {
    const [before, after] = [parseClusterMembers(oldList), parseClusterMembers(newList)];
    this.#isAdded = after.length > before.length;
    const [fewer, more] = this.#isAdded ? [before, after] : [after, before];
    const changed = more.find(({ id }) => fewer.every((other) => other.id !== id));
    if (changed === undefined || textOf(more.filter((each) => each !== changed)) !== textOf(fewer)) {
      throw new UsageError(
        'the new list must add one member or remove one, and leave the others as they are: otherwise two leaders could be elected. ' +
          'To replace a host, add a member first, and remove the old one afterwards',
      );
    }
    this.#old = textOf(before);
    this.#new = textOf(after);
    this.#staying = fewer.map(({ id }) => id);
    this.#changed = changed.id;
    this.#all = more;
  }

  /** Asks the members, and prints the next step. Returns the exit code: 1 while no step may be taken. */
  async check(signal: AbortSignal): Promise<number> {
    const all = this.#all;
    await using logs = await MemberLogs.open(
      all.map(({ endpoints }) => endpoints.consensus),
      signal,
    );
    const before = await Promise.all(all.map((_, index) => logs.ask(index)));
    await setTimeout(LAG_MS, undefined, { signal });
    const sightings = new Map<number, Sighting>();
    for (const [index, { id }] of all.entries()) {
      const answer = before[index] && (await logs.ask(index));
      if (answer !== undefined) {
        const ofLeader = before[all.findIndex((member) => member.id === answer.leaderId)];
        sightings.set(id, { ...answer, hasCaughtUp: answer.position >= (ofLeader?.position ?? Infinity) });
      }
    }
    const step = this.next(sightings);
    console.log(printable(step));
    return step.startsWith('Wait') ? 1 : 0;
  }

  /**
   * Returns a sentence that begins with 'Next', 'Wait' or 'Done'.
   * @throws UsageError if a member has a third list
   */
  next(sightings: ReadonlyMap<number, Sighting>): string {
    const changed = this.#changed;
    const withOldList = [...sightings].filter((sighting) => this.#hasOldList(...sighting)).map(([id]) => id);
    const leaders = new Set([...sightings.values()].map(({ leaderId }) => leaderId));
    const [leader] = leaders;
    if (!this.#isAdded && leaders.has(changed)) {
      return `Next: restart member ${changed} with the old list, so that another one leads. Members with the new list cannot follow it.`;
    }
    const left = this.#staying.filter((id) => withOldList.includes(id));
    const needed = left.length === 0 && this.#isAdded ? [...this.#staying, changed] : this.#staying;
    const silent = needed.find((id) => !sightings.has(id));
    if (silent !== undefined) {
      return `Wait: member ${silent} does not answer. It is not running, is still catching up, or has no leader.`;
    }
    if (leaders.size > 1) {
      return 'Wait: the members are electing a leader.';
    }
    const late = needed.find((id) => !sightings.get(id)!.hasCaughtUp);
    if (late !== undefined) {
      return `Wait: member ${late} has not caught up with the log of the leader.`;
    }
    if (left.length === 0) {
      const rest = this.#isAdded ? '' : ` Stop member ${changed}, and do not start it again.`;
      return `Done: all members have the new list, and member ${leader} leads.${rest}`;
    }
    const member = left.find((id) => id !== leader) ?? leader;
    const first =
      this.#isAdded && left.length === 1 && !sightings.has(changed)
        ? `start member ${changed} with the new list and empty directories, then `
        : '';
    return `Next: ${first}restart member ${member}, ${member === leader ? 'the leader' : 'a follower'}, with the new list.`;
  }

  #hasOldList(id: number, { members }: Sighting): boolean {
    const list = textOf(parseClusterMembers(members));
    if (list !== this.#old && list !== this.#new) {
      throw new UsageError(
        `member ${id} has neither of the two lists, but '${printable(members)}': finish that change first, or take it back`,
      );
    }
    return list === this.#old;
  }
}

function textOf(members: Members): string {
  return encodeClusterMembers(members.toSorted((a, b) => a.id - b.id));
}
