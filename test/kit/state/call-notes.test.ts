import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type CallNotes, NO_VALUE, type Places } from '../../../src/kit/state/call-notes.ts';
import { TrackedState } from '../../../src/kit/state/mod.ts';

const first = () => ({
  accounts: new Map([
    ['ada', { coins: 5 }],
    ['bob', { coins: 7 }],
  ]),
  byObject: new Map<object | null, number>([[null, 0]]),
  log: [{ n: 1 }, { n: 2 }, { n: 3 }],
  since: new Date(5),
  key: Uint8Array.of(1, 2),
  names: { a: 1 } as Record<string, number>,
});
type State = ReturnType<typeof first>;

function notesOf(handler: (state: State) => unknown, path: readonly unknown[] = []) {
  const tracked = new TrackedState(first());
  handler(tracked.writable);
  const notes = tracked.notesAbout(path as never);
  tracked.commit();
  return { notes, raw: tracked.raw };
}

const pathsIn = ({ below }: Places, path = ''): string[] =>
  below === undefined ? [path] : [...below].flatMap(([key, place]) => pathsIn(place, `${path}/${JSON.stringify(key)}`));

/** Puts together what a stored value was before the call, as a history does. */
function earlier(notes: CallNotes, stored: unknown): unknown {
  if (typeof stored !== 'object' || stored === null || !notes.changed.has(stored)) {
    return stored;
  }
  const base = notes.copies.get(stored) ?? stored;
  if (base instanceof Date || base instanceof Uint8Array) {
    return base;
  }
  const keyOf = (key: unknown) => (base instanceof Map ? key : String(key));
  const entries = new Map<unknown, unknown>(base instanceof Map ? base : Object.entries(base));
  for (const [key, value] of notes.replaced.get(stored) ?? []) {
    value === NO_VALUE ? entries.delete(keyOf(key)) : entries.set(keyOf(key), value);
  }
  const before = [...entries].map(([key, value]) => [key, earlier(notes, value)] as const);
  return base instanceof Map
    ? new Map(before)
    : Object.assign(Array.isArray(base) ? [] : {}, Object.fromEntries(before));
}

const CALLS: readonly (readonly [(state: State) => unknown, ...paths: string[]])[] = [
  [({ accounts }) => [accounts.get('ada')!.coins++, accounts.get('ada')!.coins++], '/"accounts"/"ada"/"coins"'],
  [({ accounts }) => [accounts.delete('ada'), accounts.set('ada', { coins: 0 })], '/"accounts"/"ada"'],
  [({ accounts }) => [accounts.get('bob')!.coins++, accounts.delete('bob')], '/"accounts"/"bob"'],
  [({ names }) => [names['a']!++, (names['b'] = 2)], '/"names"/"a"', '/"names"/"b"'],
  [({ byObject }) => byObject.set({}, 1), '/"byObject"'],
  [({ byObject }) => byObject.set(null, 1), '/"byObject"/null'],
  [({ log }) => [log.push({ n: 4 }), log.find(({ n }) => n === 2)!.n++], '/"log"/1/"n"', '/"log"/3'],
  [({ log, names }) => [log[1]!.n++, names['a']!++, log.push({ n: 4 }), log.shift()], '/"log"', '/"names"/"a"'],
  [({ log }) => [delete log[0], (log[0] = { n: 9 })], '/"log"'],
  [({ since, key }) => [since.setTime(6), key[0]], '/"since"'],
  [({ key }) => key.fill(9), '/"key"'],
];

describe('the notes of a call', () => {
  it('name the places that it has changed, and what was there before', () => {
    for (const [handler, ...paths] of CALLS) {
      const { notes, raw } = notesOf(handler);
      assert.deepEqual(pathsIn(notes!.places).sort(), paths, String(handler));
      assert.deepEqual(earlier(notes!, raw), first(), String(handler));
    }
  });

  it('exist only for the paths that lead to a change, or through it', () => {
    const paths = ['accounts', 'accounts.ada', 'accounts.ada.coins', 'accounts.bob', 'log.0', 'log.1.n', 'since'];
    const concerned = (handler: (state: State) => unknown) =>
      paths.filter((path) => notesOf(handler, path.split('.')).notes !== undefined).join(' ');
    assert.equal(concerned(CALLS[0]![0]), 'accounts accounts.ada accounts.ada.coins');
    assert.equal(concerned(CALLS[1]![0]), 'accounts accounts.ada accounts.ada.coins');
    assert.equal(concerned(CALLS[6]![0]), 'log.1.n');
    assert.equal(concerned(CALLS[7]![0]), 'log.0 log.1.n');
    assert.equal(concerned(CALLS[9]![0]), 'since');
    assert.equal(notesOf(({ names }) => names['a']).notes, undefined);
  });
});
