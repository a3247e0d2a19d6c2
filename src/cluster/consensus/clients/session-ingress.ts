import { type ErrorHandler, isClientPeer } from '../../../agrona/internal.ts';
import type { Header, Image } from '../../../client/internal.ts';
import { parseIp, SocketAddress } from '../../../platform/mod.ts';
import { ChannelParameters, ChannelUri } from '../../../protocol/internal.ts';
import { ClusterEvent } from '../../protocol/mod.ts';

const NO_IMAGE = -1;

/**
 * The image from which messages of a session are accepted. The id of a session is not secret, so it does not identify
 * the sender:
 *
 *     opened by this leader      the image of the connect request, whose credentials were checked
 *     only known from the log    the first image that sends for it after the client was told the new leader. It is
 *                                replaced once by an image from the host that receives the answers
 *
 * Further images may send for the session if they have the socket and the credential of that one. They come from the
 * same media driver, whose clients can already write to each other's log buffers.
 *
 * Upstream accepts messages of every session from every image.
 */
export class SessionIngress {
  /** The image of the session; -1 while there is none. */
  imageCorrelationId = NO_IMAGE;
  /** The host from which the session was opened; '' when another leader has opened it. */
  host = '';
  /** The source of the session's image. */
  sourceIdentity: string | undefined = undefined;
  /** The credential with which the session was opened at this leader, as 'role:name'. */
  peer: string | undefined = undefined;
  /** Whether a further image has sent for the session. */
  hasSecondPublication = false;
  readonly #responseChannel: string;
  #sourcePeer: string | undefined = undefined;
  #isOpeningImage = false;
  /** Whether this image can no longer be replaced. */
  #isCertain = false;
  #strangerCorrelationId = NO_IMAGE;

  constructor(responseChannel: string) {
    this.#responseChannel = responseChannel;
  }

  /** Called when a client opens the session through an image. */
  open({ image }: Header): void {
    this.#bind(image, true);
    this.host = hostOf(image);
    this.peer = image?.peer;
    this.#isCertain = true;
  }

  /**
   * Called when another member may become the leader. The client will send to that one, and from another image when
   * this member leads again.
   */
  forget(): void {
    this.#bind(undefined, false);
    this.#isCertain = false;
  }

  isOwn({ image }: Header): boolean {
    return image !== undefined && image.correlationId === this.imageCorrelationId;
  }

  /** Whether an image has the socket and the credential of the session's image. */
  hasSourceOf({ peer, sourceIdentity }: Image): boolean {
    return sourceIdentity === this.sourceIdentity && peer === this.#sourcePeer;
  }

  /**
   * Whether the end of an image means that the client has gone. A new leader cannot tell which of several images is the
   * client's main one, and leaves such a session to its timeout.
   */
  endsWith(imageCorrelationId: number): boolean {
    return imageCorrelationId === this.imageCorrelationId && (this.#isOpeningImage || !this.hasSecondPublication);
  }

  /** Makes another image that of the session, if that is allowed. Returns whether it was. */
  takeOver({ image }: Header): boolean {
    if (image === undefined || this.#isCertain || !this.#hasCredentialOf(image)) {
      return false;
    }
    const isFromClient = this.#isAnsweredAt(image);
    if (this.imageCorrelationId !== NO_IMAGE && !isFromClient) {
      return false;
    }
    this.#bind(image, false);
    this.#isCertain = isFromClient;
    return true;
  }

  /**
   * Reports that a message was ignored because of its image. Consecutive messages from the same image are reported
   * once.
   */
  refuse({ image }: Header, report: ErrorHandler): void {
    const correlationId = image?.correlationId ?? NO_IMAGE;
    if (correlationId !== this.#strangerCorrelationId) {
      this.#strangerCorrelationId = correlationId;
      report(
        new ClusterEvent(
          `${image?.sourceIdentity} has sent a message for the session of another client, which was ignored`,
        ),
      );
    }
  }

  #bind(image: Image | undefined, isOpeningImage: boolean): void {
    this.imageCorrelationId = image?.correlationId ?? NO_IMAGE;
    this.sourceIdentity = image?.sourceIdentity;
    this.#sourcePeer = image?.peer;
    this.#isOpeningImage = isOpeningImage;
  }

  #hasCredentialOf({ peer }: Image): boolean {
    return ChannelUri.parse(this.#responseChannel).get('admit') === (isClientPeer(peer) ? peer : undefined);
  }

  /**
   * Whether the client receives its answers on the host of the image. False when the response channel has a host name,
   * which is not resolved for this.
   */
  #isAnsweredAt({ sourceIdentity }: Image): boolean {
    const uri = ChannelUri.parse(this.#responseChannel);
    if (uri.isIpc) {
      return sourceIdentity === ChannelParameters.IPC_CHANNEL;
    }
    const host = numericHost(uri.get('endpoint') ?? '');
    return host !== undefined && host === numericHost(sourceIdentity);
  }
}

/** The host of an image, without the port. */
export function hostOf(image: Image | undefined): string {
  return image?.sourceIdentity.replace(/:\d+$/, '') ?? '';
}

/**
 * The IP address in `host:port`, in normalised notation; undefined when the host is a name. Drivers report the source
 * of an image in this form. Some put IPv6 addresses in brackets; the Java driver does not.
 */
export function numericHost(endpoint: string): string | undefined {
  const host = /^\[(.*)\](:\d+)?$/.exec(endpoint)?.[1] ?? endpoint.replace(/:\d+$/, '');
  const bytes = parseIp(host.replace(/%.*$/, ''));
  return bytes === undefined ? undefined : SocketAddress.fromBytes(bytes, 0).host;
}
