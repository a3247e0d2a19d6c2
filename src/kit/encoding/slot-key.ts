/*
 * The automatic idempotency keys of gateway clients. A client makes one call at a time in each of its slots, and numbers them:
 *
 *     aeron-slot:<random id of the slot>:<sequence>
 *
 * A key therefore tells the service that the client has finished with the earlier ones of its slot. By the rule `slotKeys`, the
 * service stores only the latest outcome of a slot, and refuses lower numbers. Before that, these are ordinary keys.
 *
 * With `aeron-ordered-slot`, failures are stored too, so that a resent call cannot succeed after the calls that followed it.
 */

export interface SlotKey {
  /** The key without its sequence number, including any scope before it. */
  readonly slot: string;
  readonly sequence: number;
  readonly isOrdered: boolean;
}

const SLOT_KEY = /aeron-(ordered-)?slot:[\w.-]+:([1-9]\d{0,14})$/;

export function slotKey(id: string, sequence: number, isOrdered: boolean): string {
  return `aeron-${isOrdered ? 'ordered-' : ''}slot:${id}:${sequence}`;
}

/** Returns undefined for an ordinary key. */
export function parseSlotKey(key: string): SlotKey | undefined {
  const [, ordered, digits] = SLOT_KEY.exec(key) ?? [];
  return digits === undefined
    ? undefined
    : { slot: key.slice(0, -digits.length), sequence: Number(digits), isOrdered: ordered !== undefined };
}
