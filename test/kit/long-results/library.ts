import { defineService, table } from 'aeron-ts/kit';

export const MIB: number = 1024 ** 2;
/** The length of an encoded row of `pages`, roughly. */
export const PAGE_LENGTH = 1024;

/** Bytes that show the edition at every place, and any piece that is out of place. */
export function bytesOf(edition: number, length: number): Uint8Array {
  const bytes = new Uint8Array(length);
  bytes.set(Uint8Array.from({ length: Math.min(length, 251) }, (_, index) => index + edition));
  for (let filled = 251; filled < length; filled *= 2) {
    bytes.copyWithin(filled, 0, filled);
  }
  return bytes;
}

const pages = table((row: { id: number; author: string; text: string }) => row, { key: 'id' });

/** A service whose results have any length. */
export const library = defineService({
  name: 'library',
  state: () => ({ edition: 0, pages }),
  commands: {
    revise: (state) => ++state.edition,
    copy: (state, length: number) => bytesOf(state.edition, length),
    addPages(state, count: number) {
      for (let i = 0; i < count; i++) {
        const id = state.pages.size;
        state.pages.insert({ id, author: `author ${id % 90}`, text: `page ${id} `.padEnd(PAGE_LENGTH - 40, 'text ') });
      }
    },
  },
  queries: {
    edition: (state) => state.edition,
    bytes: (state, length: number) => bytesOf(state.edition, length),
    text: (state, length: number) => String(state.edition).repeat(length),
    pages: (state) => state.pages.range(),
  },
});
