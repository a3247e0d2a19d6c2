import { AeronError, isClientPeer } from '../../../agrona/internal.ts';
import type { Image } from '../../../client/internal.ts';
import { ChannelUri, limitResponseChannel } from '../../../protocol/internal.ts';
import type { ConsensusModuleContext } from '../context.ts';

/**
 * Limits the term length of a client's response channel, and adds the parameters of `egressChannel`.
 * @throws AeronError when the channel is invalid
 */
export function refineResponseChannel(
  responseChannel: string,
  { egressChannel, isIpcIngressAllowed }: Pick<ConsensusModuleContext, 'egressChannel' | 'isIpcIngressAllowed'>,
): string {
  const uri = ChannelUri.parse(responseChannel);
  limitResponseChannel(uri);
  if (egressChannel === undefined || egressChannel === '') {
    return uri.toString();
  }
  if (uri.isIpc) {
    return isIpcIngressAllowed ? uri.toString() : egressChannel;
  }
  for (const [name, value] of ChannelUri.parse(egressChannel).params()) {
    uri.put(name, value);
  }
  return uri.toString();
}

/**
 * Restricts a response channel to the credential of its client. The channel is in the log and in snapshots, so that
 * services and later leaders answer nobody else either.
 * @throws AeronError INVALID_CHANNEL for IPC, where the client could write into the streams of the member
 */
export function restrictResponseChannel(responseChannel: string, peer: string | undefined): string {
  const uri = ChannelUri.parse(responseChannel);
  uri.remove('admit');
  if (isClientPeer(peer)) {
    if (uri.isIpc) {
      throw new AeronError('INVALID_CHANNEL', `${peer} must use a UDP channel as its egressChannel`);
    }
    uri.remove('tags');
    uri.put('admit', peer);
  }
  return uri.toString();
}

/** With `control-mode=response`, makes a channel answer the image of the request from the port of the ingress. */
export function bindResponseChannel(responseChannel: string, image: Image | undefined): string {
  const uri = ChannelUri.parse(responseChannel);
  if (!uri.hasControlModeResponse || image === undefined) {
    return responseChannel;
  }
  const [ingress] = image.subscription.localSocketAddresses();
  if (uri.isUdp && ingress !== undefined) {
    uri.remove('endpoint');
    uri.put('control', ingress);
  }
  uri.put('response-correlation-id', String(image.correlationId));
  return uri.toString();
}

/** Makes a channel send from the host of an endpoint, on any port. */
export function putControlEndpoint(uri: ChannelUri, endpoint: string): void {
  const control = ChannelUri.replacePortWithWildcard(endpoint);
  if (control !== undefined) {
    uri.put('control', control);
  }
}
