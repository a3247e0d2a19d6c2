import type { ErrorHandler } from '../../../agrona/internal.ts';
import type { Image } from '../../../client/internal.ts';
import type { NameLookUp, Network } from '../../../platform/mod.ts';
import { ClusterEvent } from '../../protocol/mod.ts';
import { numericHost } from '../clients/session-ingress.ts';
import type { ClusterMember } from '../core/cluster-member.ts';

const LOOK_UP_INTERVAL_NS = 5_000_000_000;
/**
 * The time for which a member must be silent at its known addresses before it may send from others. Host names are
 * resolved again before that.
 */
const SETTLED_NS = 2 * LOOK_UP_INTERVAL_NS;
const LOOPBACK = 'loopback';

/** A host in the endpoints of the members. */
interface MemberHost {
  readonly endpoint: string;
  lookUp: NameLookUp | undefined;
  addresses: readonly string[];
}

/** The sender of an image. */
interface Speaker {
  readonly host: string;
  hasBeenHeard: boolean;
  hasBeenRefused: boolean;
}

/**
 * Checks the source addresses of members' messages, because any sender that reaches the consensus port can claim to be
 * a member.
 *
 * Members usually send from the addresses of their endpoints. But a host with several networks may send from another
 * address, and a host name may resolve to a proxy. So a member is only bound to its known addresses after a message has
 * come from one of them. Before that, and when no message has come from there for a while, its messages are accepted
 * from any address, as upstream always does. Host names are resolved again when a message comes from an unknown
 * address, because members may move. All loopback addresses count as the same host.
 */
export class MemberAddresses {
  readonly #network: Pick<Network, 'lookUp'>;
  readonly #report: ErrorHandler;
  readonly #ownId: number;
  #hosts: readonly MemberHost[] = [];
  #otherIds: ReadonlySet<number> = new Set();
  readonly #speakers = new WeakMap<Image, Speaker>();
  /** The time at which each member last sent from a known address. */
  readonly #settledNs = new Map<number, number>();
  #nowNs = 0;
  #known: ReadonlySet<string> = new Set();
  #isLookUpWanted = true;
  #nextLookUpNs = Number.NEGATIVE_INFINITY;

  constructor(
    members: readonly ClusterMember[],
    ownId: number,
    network: Pick<Network, 'lookUp'>,
    report: ErrorHandler,
  ) {
    this.#network = network;
    this.#report = report;
    this.#ownId = ownId;
    this.setMembers(members);
  }

  /** Called with this member and its peers whenever they have changed. */
  setMembers(members: readonly ClusterMember[]): void {
    this.#otherIds = new Set(members.map(({ id }) => id).filter((id) => id !== this.#ownId));
    const endpoints = members.flatMap((member) => Object.values<string | undefined>({ ...member.endpoints }));
    const hosts = new Set(endpoints.filter((endpoint) => endpoint !== undefined).map(withoutPort));
    const before = this.#hosts;
    this.#hosts = [...hosts].map(
      (endpoint) => before.find((host) => host.endpoint === endpoint) ?? { endpoint, lookUp: undefined, addresses: [] },
    );
    this.#known = new Set(this.#hosts.flatMap((each) => each.addresses));
    if (this.#hosts.some((host) => !before.includes(host))) {
      this.#isLookUpWanted = true;
      this.#nextLookUpNs = Number.NEGATIVE_INFINITY;
      // The id of a member may now be that of another machine.
      this.#settledNs.clear();
    }
  }

  /** Whether an image comes from this machine, or from that of another member. */
  isOfMemberHost(image: Image): boolean {
    return this.isMemberHost(image.sourceIdentity);
  }

  /** The same for the source of an image. */
  isMemberHost(sourceIdentity = ''): boolean {
    const host = hostAt(sourceIdentity);
    return host === LOOPBACK || this.#known.has(host);
  }

  /** Continues to resolve host names. */
  poll(nowNs: number): void {
    this.#nowNs = nowNs;
    if (this.#isLookUpWanted && nowNs >= this.#nextLookUpNs) {
      this.#isLookUpWanted = false;
      this.#nextLookUpNs = nowNs + LOOK_UP_INTERVAL_NS;
      for (const host of this.#hosts) {
        host.lookUp ??= this.#network.lookUp(host.endpoint);
      }
    }
    for (const host of this.#hosts) {
      const addresses = host.lookUp?.addresses();
      if (addresses !== undefined) {
        host.lookUp = undefined;
        this.#onLookedUp(
          host,
          addresses.map((address) => (address.isLoopback ? LOOPBACK : address.host)),
        );
      }
    }
  }

  /**
   * Whether a message from an image is accepted.
   * @param memberId the member that has sent it; undefined when the message does not contain that. It is then accepted
   *   if an earlier one from the image was
   */
  isHeard(memberId: number | undefined, image: Image): boolean {
    if (!mayBeMember(image)) {
      return false;
    }
    const speaker = this.#speakerOf(image);
    if (memberId === undefined) {
      return speaker.hasBeenHeard;
    }
    if (this.#otherIds.has(memberId) && this.#isPlausible(memberId, speaker)) {
      speaker.hasBeenHeard = true;
      return true;
    }
    if (!speaker.hasBeenRefused) {
      speaker.hasBeenRefused = true;
      const why = this.#otherIds.has(memberId)
        ? `the addresses of members are ${[...this.#known].join(', ')}`
        : `the others that this member knows are ${[...this.#otherIds].join(', ') || 'none'}. Give all members the same list, and each ` +
          'a number of its own';
      this.#report(
        new ClusterEvent(`${image.sourceIdentity} has sent a message as member ${memberId}, which was ignored: ${why}`),
      );
    }
    return false;
  }

  #isPlausible(memberId: number, { host }: Speaker): boolean {
    if (this.#known.has(host)) {
      this.#settledNs.set(memberId, this.#nowNs);
      return true;
    }
    this.#isLookUpWanted = true;
    const settledNs = this.#settledNs.get(memberId);
    return settledNs === undefined || this.#nowNs - settledNs > SETTLED_NS;
  }

  #speakerOf(image: Image): Speaker {
    let speaker = this.#speakers.get(image);
    if (speaker === undefined) {
      const host = hostAt(image.sourceIdentity);
      speaker = { host, hasBeenHeard: false, hasBeenRefused: false };
      this.#speakers.set(image, speaker);
    }
    return speaker;
  }

  /** Updates the addresses of a host. It keeps its old ones when its name cannot be resolved now. */
  #onLookedUp(host: MemberHost, addresses: readonly string[]): void {
    if (addresses.length > 0) {
      host.addresses = addresses;
      this.#known = new Set(this.#hosts.flatMap((each) => each.addresses));
    }
  }
}

/** False for an operator's credential, which reaches the consensus channel only for its requests. */
export function mayBeMember(image: Image | undefined): boolean {
  return image?.peer === undefined || image.peer.startsWith('member:');
}

function hostAt(sourceIdentity: string): string {
  const address = numericHost(sourceIdentity) ?? '';
  return address === '::1' || address.startsWith('127.') ? LOOPBACK : address;
}

/** The host of an endpoint, without port and brackets. */
function withoutPort(endpoint: string): string {
  return endpoint.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
}
