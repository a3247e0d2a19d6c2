import { type Dice, list, type Program, type Step } from '../program.ts';

const GRAMMAR = {
  locale: list(
    `undefined | 'en-US' | 'de' | [] | 'en-US', { timeZone: 'UTC' } | undefined, { timeZone: 'Asia/Tokyo' }`,
  ),
  time: list(
    `#number | #date | '2026-03-08' | '2026-03-08T02:30' | '2026-11-01T01:30Z' | 'March 8, 2026' | 2026, #small, #size`,
  ),
  intl: list('DateTimeFormat | NumberFormat | Collator | PluralRules | ListFormat | RelativeTimeFormat | Segmenter'),
};

function methodsOf(owner: object): string[] {
  return Object.getOwnPropertyNames(owner).filter((name) => typeof Reflect.get(owner, name) === 'function');
}

/** Calls of the form `owner.method(arguments)` or `new Class(arguments)`, which are made in several ways. */
const CALLS = [
  ...methodsOf(Math).map((name) => `Math.${name}(#number, #small)`),
  ...methodsOf(Date.prototype).map((name) => `(#date).${name}(${name.includes('Locale') ? '#locale' : '#small'})`),
  ...list(`Date.now() | Date.parse(#time) | Date.UTC(#time) | new Date() | new Date(#time) | new Date(#time) | globalThis.Date()
    new Intl.#intl(#locale) | new Intl.DateTimeFormat() | Intl.getCanonicalLocales(#locale) | (#number).toLocaleString(#locale)
    (#bigint).toLocaleString(#locale) | [1000].toLocaleString(#locale) | 'i'.toLocaleUpperCase(#locale) | 'I'.toLocaleLowerCase(#locale)
    'a'.localeCompare(#text, #locale) | (#text).normalize() | Number.parseInt(#text) | JSON.stringify(#value) | Buffer.from(#text)
    globalThis.String(#date) | globalThis.structuredClone(#value) | new WeakRef({}) | new WeakMap() | new FinalizationRegistry(noop)
    new SharedArrayBuffer(8) | new TextEncoder() | new URLSearchParams(#text) | new AbortController() | AbortSignal.timeout(1)
    performance.now() | process.hrtime() | process.hrtime.bigint() | process.uptime() | process.cwd() | process.memoryUsage()
    process.cpuUsage() | process.resourceUsage() | process.nextTick(noop) | globalThis.setTimeout(noop) | globalThis.setImmediate(noop)
    globalThis.clearTimeout(undefined) | globalThis.queueMicrotask(noop) | globalThis.fetch('data:,') | Promise.resolve(1)
    crypto.randomUUID() | crypto.getRandomValues(#bytes) | nodeCrypto.randomBytes(#small) | nodeCrypto.randomInt(9)
    fs.existsSync('.') | fs.readdirSync('.') | os.hostname() | os.endianness() | path.join('a', #text) | path.resolve('a')
    util.inspect(#scalar) | util.format('%s', #date) | zlib.deflateSync(#text)`),
];

const EXPRESSIONS =
  list(`process.env.TZ | 'TZ' in process.env | typeof Object.keys(process.env) | typeof process.pid | process.platform
  typeof process.argv | typeof performance.timeOrigin | typeof new Error().stack | typeof Buffer.allocUnsafe(8) | ++counter
  globalThis.kept = #small | eval('1 + 1') | new Function('return Date.now()')() | { (async () => {})(); } | (async () => 1)()
  { Promise.resolve().then(noop); } | nodeCrypto.createHash('sha256').update(#text).digest('hex') | (#number) ** (#number)
  new (class extends Date {})(#time).getTime() | [#date instanceof Date, (#date).constructor === Date, Date.name, Date.length]
  new Intl.DateTimeFormat(#locale).format(#date) | typeof format.format() | typeof early() | [#date, #date].sort()
  Atomics.add(new Int32Array(1), 0, 1) | typeof unguarded(() => Date.now()) | [unguarded(noop), Math.random()]`);

const SETUP = `import nodeCrypto from 'node:crypto'; import fs from 'node:fs'; import os from 'node:os';
import path from 'node:path'; import util from 'node:util'; import zlib from 'node:zlib';
import { unguarded } from 'aeron-ts/cluster'; import * as library from 'library/index.mjs';
const state = () => ({}), limits = {}, noop = () => {}, early = Date.now, format = new Intl.DateTimeFormat('en-US', { timeZone: 'UTC' });
let counter = 0;`;

function byLibrary(call: string): string {
  return call.startsWith('new ')
    ? call.replace(/^new (.*?)\(/, 'library.construct($1, ')
    : call.replace(/^(.*?)\.(\w+)\(/, "library.call($1, '$2', ");
}

export function guard(dice: Dice, seed: number): Program {
  const host = seed % 2 === 0 ? 'kit' : 'clustered';
  const steps = dice.steps([...CALLS, ...CALLS.map(byLibrary), ...EXPRESSIONS], GRAMMAR).map(
    ({ name, code }): Step => ({
      name,
      code: dice.oneIn(5, `{ try { return (() => ${code})(); } catch (error) { return error.code; } }`) || code,
      via: dice.pick(['command', 'timer', host === 'kit' ? 'query' : 'command']),
    }),
  );
  return { host, setup: SETUP, steps };
}
