import { type AtomicBuffer, type ErrorHandler, messageOf } from '../../../agrona/internal.ts';
import { type Aeron, type ExclusivePublication, Publication } from '../../../client/internal.ts';
import { ChannelUri } from '../../../protocol/internal.ts';
import { ClusterEvent } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import type { ClusterMember } from '../core/cluster-member.ts';
import type { ConsensusMessage } from '../core/messages.ts';
import { putControlEndpoint } from '../member/channels.ts';
import type { ConsensusPublisher } from './consensus-publisher.ts';

const RETRY_INTERVAL_NS = 100_000_000;

type LinkingAeron = Pick<Aeron, 'asyncAddExclusivePublication' | 'getExclusivePublication' | 'asyncRemovePublication'>;

interface Link {
  readonly memberId: number;
  readonly channel: string;
  registrationId: number | undefined;
  publication: ExclusivePublication | undefined;
  retryDeadlineNs: number;
}

/** The publications to the consensus endpoints of the other members. A publication that fails is added again. */
export class MemberLinks {
  readonly #aeron: LinkingAeron;
  readonly #context: ConsensusModuleContext;
  readonly #publisher: Pick<ConsensusPublisher, 'send'>;
  readonly #streamId: number;
  readonly #report: ErrorHandler;
  #links: readonly Link[] = [];

  constructor(
    aeron: LinkingAeron,
    publisher: Pick<ConsensusPublisher, 'send'>,
    context: ConsensusModuleContext,
    report: ErrorHandler,
  ) {
    this.#aeron = aeron;
    this.#publisher = publisher;
    this.#streamId = context.consensusStreamId;
    this.#report = report;
    this.#context = context;
    this.setMembers(context.members.filter(({ id }) => id !== context.thisMember.id));
  }

  /** Keeps the publications to these members, begins to add the missing ones, and closes all others. */
  setMembers(others: readonly ClusterMember[]): void {
    const before = this.#links;
    this.#links = others.map(({ id, endpoints }) => {
      const channel = channelTo(endpoints.consensus, this.#context);
      return (
        before.find((link) => link.memberId === id && link.channel === channel) ?? {
          memberId: id,
          channel,
          registrationId: undefined,
          publication: undefined,
          retryDeadlineNs: Number.NEGATIVE_INFINITY,
        }
      );
    });
    for (const { publication, registrationId } of before.filter((link) => !this.#links.includes(link))) {
      if (publication !== undefined) {
        publication.close();
      } else if (registrationId !== undefined) {
        this.#aeron.asyncRemovePublication(registrationId);
      }
    }
  }

  /**
   * Sends a message to a member. Returns false when it was not sent. An error is reported and not thrown: an
   * unreachable member must not block other work.
   */
  send(memberId: number, message: ConsensusMessage): boolean {
    try {
      return this.#publisher.send(this.publicationTo(memberId), message);
    } catch (error) {
      this.#report(error);
      return false;
    }
  }

  /** Whether the media driver of a member still receives messages, as far as is known. */
  isListening(memberId: number): boolean {
    for (const link of this.#links) {
      if (link.memberId === memberId) {
        return link.publication?.isConnected ?? true;
      }
    }
    return true;
  }

  /** Whether a message to a member can be sent now. */
  isConnected(memberId: number): boolean {
    return this.publicationTo(memberId)?.isConnected === true;
  }

  /** Offers an encoded message to a member. A caller that needs an answer must retry. */
  offer(memberId: number, buffer: AtomicBuffer, length: number): void {
    const publication = this.publicationTo(memberId);
    if (publication?.offer(buffer, 0, length) === Publication.ADMIN_ACTION) {
      publication.offer(buffer, 0, length);
    }
  }

  /** Continues to add publications. Returns the number of added publications. */
  poll(nowNs: number): number {
    let workCount = 0;
    for (const link of this.#links) {
      if (link.publication === undefined && nowNs - link.retryDeadlineNs >= 0) {
        workCount += this.#add(link, nowNs);
      }
    }
    return workCount;
  }

  close(): void {
    for (const link of this.#links) {
      link.publication?.close();
    }
  }

  publicationTo(memberId: number): ExclusivePublication | undefined {
    return this.#links.find((link) => link.memberId === memberId)?.publication;
  }

  #add(link: Link, nowNs: number): number {
    try {
      link.registrationId ??= this.#aeron.asyncAddExclusivePublication(link.channel, this.#streamId);
      link.publication = this.#aeron.getExclusivePublication(link.registrationId);
      return link.publication === undefined ? 0 : 1;
    } catch (cause) {
      link.registrationId = undefined;
      link.retryDeadlineNs = nowNs + RETRY_INTERVAL_NS;
      const why = messageOf(cause);
      this.#report(
        new ClusterEvent(`failed to add consensus publication for member: ${link.memberId} - ${why}`, { cause }),
      );
      return 0;
    }
  }
}

/**
 * Returns the channel to a consensus endpoint; with `enableControlOnConsensusChannel` it sends from this member's own
 * host.
 */
function channelTo(endpoint: string, context: ConsensusModuleContext): string {
  const uri = ChannelUri.parse(context.consensusChannel);
  uri.put('endpoint', endpoint);
  if (context.enableControlOnConsensusChannel) {
    putControlEndpoint(uri, context.thisMember.endpoints.consensus);
  }
  return uri.toString();
}
