/** A service for the schema of the template, whose snapshot omits its state. The default export keeps that in the module. */

import { dispatch, encode } from '../../samples/clustered-service/src/generated/messages.ts';
import { type Cluster, type ClusteredService, sendReply } from '../../src/mod.ts';

export function forgetful(): ClusteredService {
  let cluster: Cluster;
  let quantity = 0n;
  return {
    onStart(started) {
      cluster = started;
    },
    onTakeSnapshot() {},
    onSessionMessage: (session, _timestamp, buffer, offset, length) =>
      dispatch(buffer, offset, length, {
        Trade(trade) {
          quantity += trade.quantity;
          sendReply(cluster, session, encode('Position', { ...trade, quantity }));
        },
        otherwise() {},
      }),
  };
}

export const trade = (requestId: bigint) =>
  encode('Trade', { clientId: 1n, requestId, symbol: 'ACME', quantity: 250n, side: 1 });

/** @public Loaded by its path. */
export default forgetful();
