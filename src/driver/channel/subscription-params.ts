import { AeronError } from '../../agrona/internal.ts';
import type { ChannelUri } from '../../protocol/internal.ts';
import { checkCongestionControl } from '../congestion-control/congestion-control-supplier.ts';
import type { DriverContext } from '../driver-context.ts';
import { untetheredLingerParam } from './publication-params.ts';
import { booleanParam, checkWords, durationParam, intParam, sizeParam, startingPositionParams } from './uri-params.ts';

/** 'infer' means 'true' if the channel is multicast or the setup frame has the group flag, otherwise 'false'. */
export type InferableBoolean = 'true' | 'false' | 'infer';

/** The parameters in the channel of a subscription, with the driver's defaults for all others. */
export interface SubscriptionParams {
  readonly hasSessionId: boolean;
  /** `session-id=`, or 0. */
  readonly sessionId: number;
  readonly isReliable: boolean;
  readonly isRejoin: boolean;
  readonly isSparse: boolean;
  readonly isTether: boolean;
  readonly isResponse: boolean;
  readonly group: InferableBoolean;
  /** The maximum number of bytes by which a sender may be ahead of the subscribers. */
  readonly receiverWindowLength: number;
  readonly untetheredWindowLimitTimeoutNs: number;
  readonly untetheredLingerTimeoutNs: number;
  readonly untetheredRestingTimeoutNs: number;
}

/**
 * Reads the parameters of a subscription's channel.
 *
 * Upstream: `io.aeron.driver.SubscriptionParams`.
 *
 * @param publisherTermLength the term length of the stream, which limits the window; 0 while it is unknown
 * @throws AeronError INVALID_CHANNEL
 */
export function getSubscriptionParams(
  uri: ChannelUri,
  ctx: DriverContext,
  publisherTermLength: number,
): SubscriptionParams {
  checkWords(uri);
  startingPositionParams(uri);
  if (ctx.customCongestionControl === undefined) {
    checkCongestionControl(uri.get('cc'));
  }
  const sessionId = intParam(uri, 'session-id');
  const configuredTermLength = uri.isIpc ? ctx.ipcTermBufferLength : ctx.publicationTermBufferLength;
  const termLength = publisherTermLength === 0 ? configuredTermLength : publisherTermLength;
  const windowLength = sizeParam(uri, 'rcv-wnd') ?? 0;
  const windowLimitTimeoutNs = durationParam(
    uri,
    'untethered-window-limit-timeout',
    ctx.untetheredWindowLimitTimeoutNs,
  );
  return {
    hasSessionId: sessionId !== undefined,
    sessionId: sessionId ?? 0,
    isReliable: booleanParam(uri, 'reliable', ctx.reliableStream),
    isRejoin: booleanParam(uri, 'rejoin', ctx.rejoinStream),
    isSparse: booleanParam(uri, 'sparse', ctx.termBufferSparseFile),
    isTether: booleanParam(uri, 'tether', ctx.tetherSubscriptions),
    isResponse: uri.get('control-mode') === 'response',
    group: groupParam(uri, ctx),
    receiverWindowLength: Math.min(windowLength === 0 ? ctx.initialWindowLength : windowLength, termLength >> 1),
    untetheredWindowLimitTimeoutNs: windowLimitTimeoutNs,
    untetheredLingerTimeoutNs: untetheredLingerParam(uri, ctx, windowLimitTimeoutNs),
    untetheredRestingTimeoutNs: durationParam(uri, 'untethered-resting-timeout', ctx.untetheredRestingTimeoutNs),
  };
}

/**
 * @param socketRcvbufLength the length of the channel's receive buffer; 0 means the system's default
 * @throws AeronError INVALID_CHANNEL when a window would not fit into the buffer
 */
export function validateInitialWindowForRcvBuf(
  params: SubscriptionParams,
  channel: string,
  socketRcvbufLength: number,
  ctx: DriverContext,
  existingChannel?: string,
): void {
  const limit = socketRcvbufLength === 0 ? ctx.osDefaultSocketRcvbufLength : socketRcvbufLength;
  if (params.receiverWindowLength > limit) {
    const source = socketRcvbufLength === 0 ? ' (OS default)' : '';
    const existing = existingChannel === undefined ? '' : ` existingChannel=${existingChannel}`;
    throw new AeronError(
      'INVALID_CHANNEL',
      `Initial window greater than SO_RCVBUF for channel: rcv-wnd=${params.receiverWindowLength}` +
        ` so-rcvbuf=${limit}${source}${existing} channel=${channel}; lower rcv-wnd or raise so-rcvbuf`,
    );
  }
}

function groupParam(uri: ChannelUri, ctx: DriverContext): InferableBoolean {
  const text = uri.get('group');
  if (text === undefined) {
    return ctx.receiverGroupConsideration;
  }
  return text as InferableBoolean;
}
