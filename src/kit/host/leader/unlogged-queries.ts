import { acceptReads, type ClientSession, type Reader } from '../../../cluster/service/mod.ts';
import { guarded } from '../../../platform/guard/mod.ts';
import type { SbeBuffer } from '../../../sbe/mod.ts';
import { QueriesDecoder } from '../../codecs/mod.ts';
import { requestsPieces } from '../../encoding/mod.ts';
import { unitsPerMs } from '../cluster-timers.ts';
import { decodeMessage } from '../machine/client-messages.ts';
import type { HostParts } from '../parts.ts';
import type { Egress } from './egress.ts';

/** Answers the `Queries` that the consensus module has kept out of the log. */
export class UnloggedQueries implements Reader {
  readonly schemaId = QueriesDecoder.SCHEMA_ID;
  readonly templateId = QueriesDecoder.TEMPLATE_ID;
  readonly #p: HostParts;
  readonly #egress: Egress;

  constructor(parts: HostParts, egress: Egress) {
    this.#p = parts;
    this.#egress = egress;
  }

  /** Called on the leader after a call or a timer. Only a logged one can settle which version of the service answers in a term. */
  enable(): void {
    const { cluster, upgrade } = this.#p;
    if (upgrade.phase === 'serving') {
      acceptReads(cluster, this);
    }
  }

  readonly onRead = guarded(
    'onSessionMessage',
    (session: ClientSession, timestamp: bigint, message: SbeBuffer): void => {
      const { cluster, upgrade } = this.#p;
      const batch = decodeMessage(message, 0, message.u8.length, upgrade.core.rules);
      if (batch?.kind !== 'calls') {
        return;
      }
      // Between two entries: the copy for slow queries applies everything before this position.
      const entry = {
        position: cluster.logPosition + 1,
        nowMs: Number(timestamp / unitsPerMs(cluster)),
        isLeader: true,
      };
      for (const observer of requestsPieces(batch) ? [] : upgrade.core.observers) {
        observer.onRead?.(batch, session, entry);
      }
      upgrade.core.call(batch, session, entry, this.#egress);
    },
  );
}
