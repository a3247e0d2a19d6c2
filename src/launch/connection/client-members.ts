import type { ClusterClient } from '../../cluster/client/mod.ts';
import type { MemberAddress } from '../member-addresses.ts';

/** The members that a client knows: those of its options, and those that the cluster has named since. */
export class ClientMembers {
  readonly #given: readonly string[];
  #told = new Map<number, string>();
  #last: { readonly session: ClusterClient; readonly asked: string } | undefined;

  constructor(given: readonly MemberAddress[]) {
    this.#given = given.map(({ host, port }) => `${host}:${port}`);
  }

  /** The hosts of all members, without brackets. */
  get hosts(): readonly string[] {
    const endpoints = [...this.#all().values()];
    return endpoints.map((endpoint) => endpoint.replace(/:\d+$/, '').replace(/^\[|\]$/g, ''));
  }

  /**
   * Formats the ingress endpoints of the members as upstream does: '0=a:9000,1=b:9000'.
   * @param memberId includes only this member, if it is known; by default, all members
   */
  ingressEndpoints(memberId?: number): string {
    const all = [...this.#all()];
    const one = all.filter(([id]) => id === memberId);
    return (one.length > 0 ? one : all).map(([id, endpoint]) => `${id}=${endpoint}`).join();
  }

  /** Called with a new session, and the endpoints with which it was opened. */
  onSession(session: ClusterClient, asked: string): void {
    this.#learn();
    this.#last = { session, asked };
  }

  #learn(): void {
    const told = this.#last?.session.session.ingressEndpoints;
    if (told !== undefined && told !== this.#last?.asked) {
      const pairs = told.split(',').map((member) => member.trim().split('='));
      this.#told = new Map(pairs.map(([id, endpoint]) => [Number(id), endpoint!]));
    }
  }

  /** The members of the options are tried as well, because the cluster may have been restored there. */
  #all(): ReadonlyMap<number, string> {
    this.#learn();
    const all = new Map(this.#told);
    const told = new Set(this.#told.values());
    this.#given.forEach((endpoint, id) => {
      if (!told.has(endpoint)) {
        all.set(all.has(id) ? Math.max(this.#given.length, ...all.keys()) + 1 : id, endpoint);
      }
    });
    return all;
  }
}
