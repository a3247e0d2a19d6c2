/** The port of `StockService.java`. The variable MISTAKE plants one in the `state`, the `reply`, the `snapshot` or the `timer`. */
import { AtomicBuffer, type Cluster, type ClusteredService, readSnapshot, sendReply, writeSnapshot } from 'aeron-ts';

const { MISTAKE } = process.env;

/** @public Loaded by its path. */
export default function stock(): ClusteredService {
  const sales = new Map<string, string>();
  let cluster: Cluster;
  let [price, revenue] = [0, 0];
  return {
    onStart(started, snapshot) {
      cluster = started;
      readSnapshot(cluster, snapshot, (buffer, offset, length) => {
        const text = buffer.getStringWithoutLength(offset, length);
        const [kind, value = ''] = text.split(' ');
        if (kind === 'price') {
          price = Number(value);
        } else if (kind === 'revenue') {
          revenue = Number(value);
        } else {
          sales.set(value, text);
        }
      });
    },
    onSessionMessage(session, timestamp, buffer, offset, length) {
      const [kind, value = ''] = buffer.getStringWithoutLength(offset, length).split(' ');
      if (kind === 'price') {
        price = Number(value);
        while (!cluster.scheduleTimer(BigInt(price), timestamp + (MISTAKE === 'timer' ? 60_000n : 1n))) {
          cluster.idleStrategy.idle(0);
        }
        return;
      }
      if (!sales.has(value)) {
        sales.set(value, `sold ${value} ${sales.size + 1} ${price}`);
        revenue += MISTAKE === 'state' ? 100 * price : price;
      }
      const reply = MISTAKE === 'reply' && value === '17' ? 'sold out' : sales.get(value)!;
      sendReply(cluster, session, AtomicBuffer.ofString(reply));
    },
    onTakeSnapshot(publication) {
      const texts = [...(MISTAKE === 'snapshot' ? [] : [`price ${price}`]), `revenue ${revenue}`, ...sales.values()];
      writeSnapshot(
        cluster,
        publication,
        texts.map((text) => AtomicBuffer.ofString(text)),
      );
    },
  };
}
