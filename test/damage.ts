import * as fc from 'fast-check';

type Damage =
  | { readonly kind: 'truncated'; readonly at: number }
  | { readonly kind: 'zeros'; readonly at: number; readonly length: number }
  | { readonly kind: 'flipped bits'; readonly at: readonly number[] };

/** A relative position in a file, more often near the beginning, where most of the fields are. */
const position = fc.oneof(fc.nat(1_000_000), fc.nat(10_000), fc.nat(1_000)).map((millionths) => millionths / 1e6);

/** Any damage to a file. */
export const damage: fc.Arbitrary<Damage> = fc.oneof(
  fc.record({ kind: fc.constant('truncated' as const), at: position }),
  fc.record({ kind: fc.constant('zeros' as const), at: position, length: fc.integer({ min: 1, max: 100_000 }) }),
  fc.record({ kind: fc.constant('flipped bits' as const), at: fc.array(position, { minLength: 1, maxLength: 20 }) }),
);

/** Returns a damaged copy of the content of a file. */
export function damaged(content: Uint8Array, harm: Damage): Uint8Array {
  const bytes = new Uint8Array(content);
  const at = (fraction: number) => Math.min(bytes.length - 1, Math.floor(fraction * bytes.length));
  switch (harm.kind) {
    case 'truncated':
      return bytes.slice(0, at(harm.at));
    case 'zeros':
      return bytes.fill(0, at(harm.at), at(harm.at) + harm.length);
    case 'flipped bits':
      for (const [i, fraction] of harm.at.entries()) {
        bytes[at(fraction)]! ^= 1 << (i & 7);
      }
      return bytes;
  }
}
