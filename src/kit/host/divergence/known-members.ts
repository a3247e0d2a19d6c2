import { SECOND_NS } from '../../../agrona/internal.ts';
import { MemberDirectory } from '../../../cluster/files/mod.ts';
import { Members } from '../../../cluster/protocol/mod.ts';
import type { Cluster } from '../../../cluster/service/mod.ts';
import { unguarded } from '../../../platform/guard/mod.ts';

/**
 * The members of the cluster as the service of one of them knows them: those of its options, until its consensus module has
 * noted others. Members learn that at different positions of the log, so the state must not depend on it.
 */
export class KnownMembers {
  ids: readonly number[];
  /** The client endpoints of the members: '0=a:9000,1=b:9000'. */
  ingressEndpoints: string;
  /** Whether there are other members, or have been. */
  isShared: boolean;
  /** The client endpoints of the options, in the order of the ids. */
  readonly given: readonly string[];
  #nextReadNs = -Infinity;

  constructor(given: readonly string[]) {
    this.given = given;
    this.ids = given.map((_, id) => id);
    this.ingressEndpoints = given.map((endpoint, id) => `${id}=${endpoint}`).join();
    this.isShared = given.length > 1;
  }

  /** Whether it is time to read the note again. */
  isDue(nowNs: number): boolean {
    if (nowNs < this.#nextReadNs) {
      return false;
    }
    this.#nextReadNs = nowNs + SECOND_NS;
    return true;
  }

  /** Reads the note of the consensus module. Copies and replays, which are given no members, do not. */
  read({ aeron, context }: Cluster): void {
    const { files } = aeron.context.platform;
    const noted =
      this.given.length === 0
        ? undefined
        : unguarded(() => MemberDirectory.ofCluster(files, context.clusterDir).read('members'));
    if (noted !== undefined) {
      const members = Members.parse(noted).all;
      this.ids = members.map(({ id }) => id);
      this.ingressEndpoints = members.map(({ id, endpoints }) => `${id}=${endpoints.ingress}`).join();
      this.isShared = true;
    }
  }
}
