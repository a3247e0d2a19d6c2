const OFFSET_BASIS = 0x811c9dc5;
const PRIME = 0x01000193;

/** Adds a text to a digest. Two digests are equal when the same texts were added in the same order. */
export function extendDigest(digest: number, text: string): number {
  let hash = (digest ^ OFFSET_BASIS) >>> 0;
  for (let i = 0; i < text.length; i++) {
    hash = Math.imul(hash ^ text.charCodeAt(i), PRIME) >>> 0;
  }
  return hash;
}
