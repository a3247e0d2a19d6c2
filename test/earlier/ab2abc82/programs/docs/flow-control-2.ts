import type { FlowControlSupplier } from 'aeron-ts/driver';

// fc=rate,1000000 sends at most a million bytes per second.
const supplier: FlowControlSupplier = ({ name, args, mtuLength }) => {
  if (name !== 'rate') {
    return undefined;
  }
  const bytesPerNs = Number(args[0]) / 1e9;
  if (!(bytesPerNs > 0)) {
    throw new Error('use fc=rate,<bytes per second>');
  }
  const burst = Math.max(mtuLength, bytesPerNs * 100e6);
  let limit = 0;
  let lastNs = 0;
  return {
    onStatusMessage: (_status, senderLimit) => senderLimit,
    onIdle(nowNs, _senderLimit, senderPosition) {
      limit = Math.min(Math.max(limit, senderPosition) + (nowNs - lastNs) * bytesPerNs, senderPosition + burst);
      lastNs = nowNs;
      return limit;
    },
  };
};

export default supplier;
