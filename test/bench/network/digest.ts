export const BLOCK_LENGTH: number = 8192;
/** The length of the log that an empty member copies. */
export const COPIED_BLOCKS: number = 4096;

/** Continues a digest with one more block. */
export function digestOf(before: number, block: Uint8Array): number {
  const view = new DataView(block.buffer, block.byteOffset, block.length);
  let digest = before;
  for (let i = 0; i < BLOCK_LENGTH; i += 4) {
    digest = (Math.imul(digest, 31) + view.getInt32(i, true)) | 0;
  }
  return digest;
}
