import type { Key } from './page.ts';

/*
 * An index with `each` has an entry for each distinct element of an array. Where a row has one key in other indexes, it has all of
 * these keys packed into one string: sorted, each after a character with its length. So equal strings still mean equal entries.
 */

/** The maximum length of the entries of one row in an index, in bytes. Each of them repeats the other fields and the key. */
export const MAX_ENTRIES_LENGTH: number = 4 * 1024 ** 2;

/**
 * Stands for each element of an array in an index of a table.
 *
 *     table(Article, { key: 'id', indexes: { byTag: [each('tags'), 'createdAt'] } });
 *     state.articles.byTag.page({ prefix: ['news'], reverse: true });
 */
export function each<const Name extends string>(field: Name): { readonly each: Name } {
  return { each: field };
}

export function packKeys(fields: Iterable<Key>, primaryKey: Key): Key {
  return [...fields]
    .sort()
    .map((start) => String.fromCharCode(start.length + primaryKey.length) + start + primaryKey)
    .join('');
}

export function unpackKeys(packed: Key = ''): Key[] {
  const keys: Key[] = [];
  for (let at = 0; at < packed.length; at += 1 + packed.charCodeAt(at)) {
    keys.push(packed.slice(at + 1, at + 1 + packed.charCodeAt(at)));
  }
  return keys;
}

/** Returns the keys that only the first of two packed lists has. */
export function keysOnlyIn(packed: Key | undefined, other: Key | undefined): Key[] {
  const others = new Set(unpackKeys(other));
  return unpackKeys(packed).filter((key) => !others.has(key));
}
