import { type Dice, inHandlers, list, type Program } from '../program.ts';

const GRAMMAR = {
  key: list(`'a' | 'a' | 'b' | #small | #text | '1.5' | '-1' | '__proto__' | 'constructor' | 'length'`),
  member: list('#small | #small | #scalar | #value'),
  at: list('#small | #small | -1 | 100 | s.list.length | s.list.length - 1'),
  part: list(
    's.object | s.object.inner | s.list | s.rows | s.rows[0] | s.map | s.map.get(1) | s.set | s.date | s.bytes',
  ),
  new: list('#small | #value | #value | #part'),
  visit: list('map | filter | find | findLast | findIndex | some | every | flatMap | forEach | reduce'),
  search: list('indexOf | lastIndexOf | includes'),
  change: list('pop | shift | reverse | sort'),
  copy: list('toReversed | toSorted | flat | concat | slice'),
  iterate: list('keys | values | entries'),
  reflect: list('keys | values | entries | getOwnPropertyNames | isFrozen | freeze | seal'),
  collection: list('s.map | s.set'),
  delay: list(`0 | 1 | '1s' | '30m' | '1d' | #number`),
};

const LIMITS = list('maxStateLength: 50000 | maxResultLength: 1024 | maxTimers: 2 | maxTopics: 1');

const CALLS = list(`s.object[#key] = #new | s.object[#key] | delete s.object[#key] | #key in s.object | s[#key] = #value
  s.object.inner.n++ | s.object = { ...s.object, b: #new } | Object.assign(s.object, { a: #new, b: #new })
  Object.defineProperty(s.object, #key, { value: #value, enumerable: true, writable: true, configurable: true })
  Object.#reflect(#part) | JSON.stringify(#part) | structuredClone(#part) | Object.prototype.toString.call(#part) | #part
  { const keys = []; for (const key in #part) keys.push(key); return keys; }
  { const a = { n: 1 }; s.object.a = a; a.n++; s.object.b = a; return s.object; }
  { const row = s.rows.shift(); row.n++; s.rows.push(row); return row; }
  { for (const row of s.rows) row.n += #small; } | s.rows = s.rows.filter((row) => row.n !== #small)
  s.rows.sort((a, b) => b.n - a.n) | [s.rows[0], s.rows[1]] = [s.rows[1], s.rows[0]] | s.rows.#search(s.rows[#small])
  s.list[#at] = #new | s.list.at(#at) | s.list.length = #at | delete s.list[#at] | s.list.push(#new, #new) | s.list.unshift(#new)
  s.list.splice(#at, #small, #new) | s.list.#change() | Array.prototype.#change.call(s.list) | s.list.fill(#scalar, #at, #small)
  s.list.copyWithin(#at, #at) | s.list.slice(#at, #at) | s.list.#copy() | s.list.#search(#member) | s.rows.#visit((row) => row.n % 2)
  s.map.set(#member, #new) | s.map.get(#member) | s.map.get(1).n++ | s.set.add(#member) | #collection.has(#member)
  #collection.delete(#member) | [...#collection.#iterate()] | #collection.size | #small || #collection.clear()
  s.map.forEach((_, key) => key % 3 || s.map.delete(key)) | s.map = new Map([...s.map].reverse())
  s.date.setTime(#number) | s.date = #date | s.bytes[#small] = #number | s.bytes.fill(#small) | s.bytes = #bytes
  [ctx.now, ctx.caller?.principal, ctx.user] | ctx.publish(#text, #new) | ctx.cancel(#key)
  ctx.after(#delay, 'keep', #value, { key: #key }) | ctx.at(#date, 'keep', #value) | ctx.every('20m', 'keep', #scalar)
  ctx.random() | { throw new kit.Rejection(#text, #new); } | { s.list.push(1); throw #scalar; }`);

export function state(dice: Dice, seed: number): Program {
  const setup = `const numbers = () => Array.from({ length: ${[0, 2, 10, 10, 40, 300][seed % 6]} }, (_, i) => i);
const limits = { ${dice.oneIn(3, dice.pick(LIMITS))} };
const state = () => ({ object: { a: 1, inner: { n: 0 } }, list: numbers(), rows: numbers().map((n) => ({ n })),
  map: new Map(numbers().map((n) => [n, { n }])), set: new Set(numbers()), date: new Date(0), bytes: new Uint8Array(4) });`;
  const steps = [...inHandlers(dice, dice.steps(CALLS, GRAMMAR)), ...dice.steps(['checksum(s)'])];
  return { host: 'kit', setup, steps };
}
