import { MILLISECOND_NS } from '../../../src/agrona/internal.ts';
import type { Change } from '../../../src/cluster/consensus/mod.ts';
import type { SimulatedCluster, SimulatedMember, SimulatedWorld } from '../../../src/simulation/internal.ts';
import { endpointsOf } from '../../../src/simulation/member-components.ts';
import type { Story } from '../../../src/simulation/story.ts';

const RETRY_NS = 50 * MILLISECOND_NS;

/** Changes the leader and the members of a simulated cluster, as `aeron members` does. */
export class Operator {
  /** The members that are being removed, or have not been added again yet. */
  readonly outside = new Set<number>();
  readonly #world: SimulatedWorld;
  readonly #cluster: SimulatedCluster;
  readonly #story: Story;
  #changeId = 0n;

  constructor(world: SimulatedWorld, cluster: SimulatedCluster, story: Story) {
    this.#world = world;
    this.#cluster = cluster;
    this.#story = story;
  }

  /** Asks the leader once to hand over, to any member if the id is -1. It may refuse. */
  handOver(memberId: number): void {
    const { leader } = this.#cluster;
    const id = ++this.#changeId;
    const ask = () => {
      const answer = leader?.askForChange(id, { type: 'handOver', memberId });
      if (answer?.status === 'UNDER_WAY') {
        this.#world.after(RETRY_NS, ask);
      } else if (answer?.status === 'DONE' && memberId !== leader!.id) {
        this.#story.visit('change: handOver');
        this.#story.tell(answer.text);
      }
    };
    ask();
  }

  /** Removes members one after the other. Returns a function that starts them without data, and has them added meanwhile. */
  async remove(members: readonly SimulatedMember[]): Promise<() => void> {
    for (const member of members) {
      this.outside.add(member.id);
      await new Promise<void>((resolve) => this.#insist({ type: 'removeMember', memberId: member.id }, resolve));
      member.wipe();
    }
    return () => {
      for (const member of members) {
        member.joinsCluster = true;
        this.#cluster.start(member.id);
      }
      this.#add(members);
    };
  }

  #add([member, ...others]: readonly SimulatedMember[]): void {
    if (member !== undefined) {
      this.#insist(
        { type: 'addMember', memberId: member.id, endpoints: endpointsOf(`10.0.0.${member.id + 1}`) },
        () => {
          this.outside.delete(member.id);
          this.#add(others);
        },
      );
    }
  }

  #insist(change: Change, then: () => void, id = ++this.#changeId): void {
    const answers = this.#cluster.members.map((member) => member.askForChange(id, change));
    const [done, refused] = ['DONE', 'REFUSED'].map((status) => answers.find((answer) => answer?.status === status));
    if (done !== undefined || refused !== undefined) {
      this.#story.tell((done ?? refused)!.text);
    }
    if (done === undefined) {
      this.#world.after(RETRY_NS, () => this.#insist(change, then, refused === undefined ? id : undefined));
    } else {
      this.#story.visit(`change: ${change.type}`);
      then();
    }
  }
}
