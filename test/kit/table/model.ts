import { decode, encode } from '../../../src/kit/encoding/mod.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';
import {
  describeTables,
  holdPages,
  loadTables,
  mapTables,
  Page,
  type StoredTable,
  withDeclaredTables,
} from '../../../src/kit/table/mod.ts';

export const SEED = Number(process.env['PROPERTY_SEED'] ?? 1);

/** Returns a seeded source of integers below a limit. */
export function randomOf(seed: number) {
  let state = Math.imul(seed, 0x9e3779b1) | 1;
  return (limit: number) => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) % limit;
  };
}

/** Begins a snapshot. Its pages are read only when the result is called, as if it were written in the background. */
export function capture<State>({ raw, tables }: TrackedState<State>, initial: State) {
  const bytes = encode([mapTables(raw, () => null), describeTables(tables)]);
  const pages = holdPages(tables.values());
  return (damage = (stored: Uint8Array[]) => stored) => {
    const [rest, described] = decode(bytes) as [unknown, StoredTable[]];
    const loaded = loadTables(rest, described, damage(pages.map((page) => page.bytes.slice())).map(Page.load));
    return new TrackedState(withDeclaredTables(loaded, initial, true) as State, undefined, true);
  };
}
