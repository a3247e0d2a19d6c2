import type { CongestionControlSupplier } from 'aeron-ts/driver';

// cc=halving halves the window after a loss, and adds one MTU for each window that arrives.
const supplier: CongestionControlSupplier = ({ name, mtuLength }) => {
  if (name !== 'halving') {
    return undefined;
  }
  let changedAt = 0;
  return {
    onTrackRebuild({ windowLength, rebuildPosition, lossOccurred }) {
      if (!lossOccurred && rebuildPosition < changedAt + windowLength) {
        return windowLength;
      }
      changedAt = rebuildPosition;
      return lossOccurred ? windowLength / 2 : windowLength + mtuLength;
    },
  };
};

export default supplier;
