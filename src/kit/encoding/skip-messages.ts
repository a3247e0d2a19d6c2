import { decode } from './decode.ts';
import { encode } from './encode.ts';

/**
 * The datagrams between `aeron skip` and the consensus port of a member that has crashed in a call, before it launches again.
 * A request also interrupts that call on a member that it blocks, unless the tool lists too few members: that is answered with `blocked`.
 * The decision cannot go through the log, because no member gets past that call.
 *
 *     request   answer    the member
 *     ask       crashed
 *     hold      held      delays its launch
 *     skip      skipped   has added the call to skipped-calls
 */
export interface SkipMessage {
  readonly kind: 'ask' | 'crashed' | 'hold' | 'held' | 'skip' | 'skipped' | 'blocked';
  /** The call, such as '8352.0'. A member answers with the one in which it has crashed. */
  readonly place: string;
  /** The id of the member that answers; 0 in requests. */
  readonly memberId: number;
  /** The size of its cluster. In a request, the number of listed members; 0 with `--force`, and from earlier versions. */
  readonly memberCount: number;
}

/** The driver recognizes it too: see `isSkipDatagram`. */
const PROTOCOL = 'aeron-ts skip 1';

export function encodeSkipMessage({ kind, place, memberId, memberCount }: SkipMessage): Uint8Array {
  return encode([PROTOCOL, kind, place, memberId, memberCount]);
}

/** Returns undefined for any other datagram, such as those of running members. */
export function decodeSkipMessage(bytes: Uint8Array): SkipMessage | undefined {
  try {
    const [protocol, kind, place, memberId, memberCount] = decode(bytes, true) as unknown[];
    const isValid =
      protocol === PROTOCOL && isPlace(place) && Number.isInteger(memberId) && Number.isInteger(memberCount);
    return isValid ? ({ kind, place, memberId, memberCount } as SkipMessage) : undefined;
  } catch {
    return undefined;
  }
}

/** Whether a value is the place of a call in the log, such as '8352.0'. */
export function isPlace(value: unknown): value is string {
  return typeof value === 'string' && /^\d+\.\d+$/.test(value);
}
