import { setTimeout } from 'node:timers/promises';
import { AeronError, printable } from '../agrona/internal.ts';
import { encodeClusterMembers, parseClusterMembers } from '../cluster/consensus/mod.ts';
import { ClusterHealth, hasCaughtUp } from './cluster-health.ts';
import type { AdminOptions } from './connection.ts';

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

  /** @throws AeronError CHANGE_REFUSED unless one list is the other with one more member */
  constructor(oldList: string, newList: string) {
    const [before, after] = [parseClusterMembers(oldList), parseClusterMembers(newList)];
    this.#isAdded = after.length > before.length;
    const [fewer, more] = this.#isAdded ? [before, after] : [after, before];
    const changed = more.find(({ id }) => fewer.every((other) => other.id !== id));
    if (changed === undefined || textOf(more.filter((each) => each !== changed)) !== textOf(fewer)) {
      throw new AeronError(
        'CHANGE_REFUSED',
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

  /** Asks the members, and returns the step of `next`. */
  async check(options: AdminOptions): Promise<string> {
    await using health = await ClusterHealth.open(options);
    const before = await Promise.all(this.#all.map(({ endpoints }) => health.ask(endpoints.consensus)));
    await setTimeout(LAG_MS, undefined, { signal: options.signal });
    const sightings = new Map<number, Sighting>();
    for (const earlier of before) {
      const answer = earlier && (await health.ask(earlier.endpoint));
      if (answer !== undefined) {
        const { memberId, clusterMembers: members, leaderMemberId: leaderId } = answer;
        const ofLeader = before.find((each) => each?.memberId === leaderId);
        sightings.set(memberId, {
          members,
          leaderId,
          hasCaughtUp: ofLeader !== undefined && hasCaughtUp(answer, ofLeader),
        });
      }
    }
    return this.next(sightings);
  }

  /**
   * Returns a sentence that begins with 'Next', 'Wait' or 'Done'.
   * @throws AeronError CHANGE_REFUSED if a member has a third list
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
      throw new AeronError(
        'CHANGE_REFUSED',
        `member ${id} has neither of the two lists, but '${printable(members)}': finish that change first, or take it back`,
      );
    }
    return list === this.#old;
  }
}

function textOf(members: Members): string {
  return encodeClusterMembers(members.toSorted((a, b) => a.id - b.id));
}
