import { AgentTerminationError, type AtomicBuffer, type Procedure, until } from '../../../agrona/internal.ts';
import {
  Adding,
  type Aeron,
  ControlledFragmentAction,
  type ControlledFragmentHandler,
  type Header,
  type Image,
  ImageControlledFragmentAssembler,
  type Subscription,
} from '../../../client/internal.ts';
import {
  ClusterAction,
  ClusterActionRequestDecoder,
  MessageHeaderDecoder,
  NewLeadershipTermEventDecoder,
  SessionCloseEventDecoder,
  SessionOpenEventDecoder,
} from '../../codecs/mod.ts';
import { ClusterActionFlags, ClusterEvent } from '../../protocol/mod.ts';
import { readBytes } from '../member/wire.ts';
import type { GuardedExtension } from './guarded-extension.ts';

const { CONTINUE } = ControlledFragmentAction;
const HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
const FRAGMENT_LIMIT = 1000;

interface ExtensionLogParts {
  readonly aeron: Aeron;
  readonly callbacks: GuardedExtension;
  /** Called before each entry is applied, with its end. */
  readonly onEntry: (logPosition: number) => void;
  readonly onNewTerm: (leadershipTermId: number) => void;
  readonly onSnapshotRequest: (logPosition: number, timestamp: bigint, isForStandbys: boolean) => void;
}

/**
 * Applies the committed log to an extension, each entry once. A follower passes on the fragments that it reads anyway. A
 * leader does not read its own log, so this subscribes to it. Both share one assembler, because the role can change in the
 * middle of a message.
 */
export class ExtensionLog {
  readonly #p: ExtensionLogParts;
  readonly #header = new MessageHeaderDecoder();
  readonly #sessionOpen = new SessionOpenEventDecoder();
  readonly #sessionClose = new SessionCloseEventDecoder();
  readonly #newTerm = new NewLeadershipTermEventDecoder();
  readonly #action = new ClusterActionRequestDecoder();
  readonly #assembler = new ImageControlledFragmentAssembler((buffer, offset, length, header) => {
    this.#onMessage(buffer, offset, length, header);
    return CONTINUE;
  });
  #subscription: Subscription | undefined;
  #image: Image | undefined;

  /** Receives the committed fragments in log order. */
  readonly onFragment: ControlledFragmentHandler = this.#assembler.onFragment;

  constructor(parts: ExtensionLogParts) {
    this.#p = parts;
  }

  get isLeading(): boolean {
    return this.#image !== undefined;
  }

  /** Whether this leader has yet to apply its log up to a position. */
  isBehind(position: number): boolean {
    return this.#image !== undefined && this.#image.position < position;
  }

  /** Subscribes to the log of this leader, before anything is appended. @throws ClusterEvent */
  *joinAsLeader(channel: string, streamId: number, logPosition: number): Procedure<void> {
    this.close();
    const subscription = yield* Adding.subscription(this.#p.aeron, channel, streamId);
    this.#subscription = subscription;
    const image = yield* until(() => subscription.images[0]);
    if (image.joinPosition !== logPosition) {
      throw new ClusterEvent(
        `the extension joined the log at position ${image.joinPosition} instead of ${logPosition}`,
      );
    }
    this.#image = image;
  }

  /** Applies the log of this leader. Returns the number of fragments. */
  poll(commitPosition: number): number {
    return this.#image?.boundedControlledPoll(this.onFragment, commitPosition, FRAGMENT_LIMIT) ?? 0;
  }

  /**
   * Applies the log of this leader up to the position from which the member continues, and unsubscribes.
   * @throws AgentTerminationError when the extension would miss or repeat entries
   */
  leave(logPosition: number): void {
    const image = this.#image;
    while (image !== undefined && image.position !== logPosition) {
      const before = image.position;
      this.poll(logPosition);
      if (image.position === before) {
        throw new AgentTerminationError(
          `the extension has applied the log up to position ${before} instead of ${logPosition}; restart this member`,
        );
      }
    }
    this.close();
  }

  close(): void {
    this.#subscription?.close();
    this.#subscription = undefined;
    this.#image = undefined;
  }

  #onMessage(buffer: AtomicBuffer, offset: number, length: number, header: Header): void {
    const { callbacks, onEntry, onNewTerm, onSnapshotRequest } = this.#p;
    onEntry(header.position);
    const sbe = this.#header.wrap(buffer, offset);
    if (sbe.schemaId() !== SessionOpenEventDecoder.SCHEMA_ID) {
      callbacks.onLogExtensionMessage(
        sbe.blockLength(),
        sbe.templateId(),
        sbe.schemaId(),
        sbe.version(),
        buffer,
        offset + HEADER_LENGTH,
        length - HEADER_LENGTH,
        header,
      );
    } else if (this.#sessionOpen.wrapAndApplyHeader(buffer, offset, sbe)) {
      const event = this.#sessionOpen;
      event.responseChannel(); // The principal follows it.
      const principal = readBytes(event.encodedPrincipalLength(), (target) => event.getEncodedPrincipal(target));
      callbacks.onSessionOpened(event.clusterSessionId(), principal);
    } else if (this.#sessionClose.wrapAndApplyHeader(buffer, offset, sbe)) {
      callbacks.onSessionClosed(this.#sessionClose.clusterSessionId(), this.#sessionClose.closeReason());
    } else if (this.#newTerm.wrapAndApplyHeader(buffer, offset, sbe)) {
      onNewTerm(this.#newTerm.leadershipTermId());
    } else if (
      this.#action.wrapAndApplyHeader(buffer, offset, sbe) &&
      this.#action.action() === ClusterAction.SNAPSHOT
    ) {
      const isForStandbys = this.#action.flags() === ClusterActionFlags.STANDBY_SNAPSHOT;
      onSnapshotRequest(header.position, this.#action.timestamp(), isForStandbys);
    }
  }
}
