/*
 * What handlers of aeron-ts/kit take to read and write the state, beside the same on plain data:
 *
 *     npm run build && node build/test/bench/state-main.js ['text in the names of the rows']
 *
 * It measures CPU time, which counts the threads of the garbage collector, and not what other programs do.
 */
import { execFileSync } from 'node:child_process';
import { TrackedState } from '../../src/kit/state/mod.ts';
import { median } from './table.ts';

interface Account {
  owner: string;
  balance: number;
  isOpen: boolean;
}

/** A state with one large part, and what a handler does with it. */
interface Row<State = unknown> {
  readonly name: string;
  readonly state: () => State;
  readonly handle: (state: State) => unknown;
  readonly isQuery?: true;
}

const SIDES = ['plain', 'command'] as const;
type Side = (typeof SIDES)[number] | 'query';

const ROUNDS = 3;
const TURNS = 30;
const TURN_MS = 10;

const account = (index: number): Account => ({ owner: `owner ${index}`, balance: index % 1000, isOpen: true });
const accounts = (count: number) => ({
  all: new Map(Array.from({ length: count }, (_, index) => [`account ${index}`, account(index)])),
  total: 0,
});
const list = (length: number) => ({ all: Array.from({ length }, (_, index) => account(index)) });
const numbers = (length: number) => ({ all: Array.from({ length }, (_, index) => index) });
const dictionary = (count: number) => ({ all: Object.fromEntries(accounts(count).all) });

function sum({ all }: ReturnType<typeof accounts>): number {
  let total = 0;
  for (const each of all.values()) {
    total += each.balance;
  }
  return total;
}

function row<State>(name: string, state: () => State, handle: (state: State) => unknown, isQuery?: true): Row {
  return { name, state, handle: (given) => handle(given as State), ...(isQuery && { isQuery }) };
}

const ROWS: readonly Row[] = [
  ...[10_000, 100_000].flatMap((count) => {
    const state = () => accounts(count);
    const name = `a Map of ${count.toLocaleString('en')} objects`;
    return [
      row(`one pass over ${name}, in a query`, state, sum, true),
      row(`one pass over ${name}`, state, sum),
      row(`one pass over ${name}, and its sum is stored`, state, (all) => void (all.total = sum(all) + all.total)),
      row(`the same with [key, value] of ${name}`, state, ({ all }) => {
        let total = 0;
        for (const [key, { balance }] of all) {
          total += balance + key.length;
        }
        return total;
      }),
      row(`each object of ${name} is changed`, state, ({ all }) => {
        for (const each of all.values()) {
          each.balance += 1;
        }
      }),
    ];
  }),
  row(
    'list = [...list.slice(1), x] of 10,000 numbers',
    () => numbers(10_000),
    (state) => void (state.all = [...state.all.slice(1), 5]),
  ),
  row(
    'list = [...list.slice(1), x] of 10,000 objects',
    () => list(10_000),
    (state) => void (state.all = [...state.all.slice(1), account(5)]),
  ),
  row(
    'list = list.filter(...) of 10,000 objects',
    () => list(10_000),
    (state) => void (state.all = state.all.filter(({ balance }) => balance >= 0)),
  ),
  row(
    'find the last of 10,000 objects',
    () => list(10_000),
    ({ all }) => all.find(({ owner }) => owner === 'owner 9999'),
  ),
  row(
    'filter and reduce 10,000 objects',
    () => list(10_000),
    ({ all }) => all.filter(({ balance }) => balance > 500).reduce((total, { balance }) => total + balance, 0),
  ),
  row(
    'sort a copy of 10,000 objects',
    () => list(10_000),
    ({ all }) => [...all].sort((a, b) => a.balance - b.balance).length,
  ),
  row(
    'sort 10,000 objects in place',
    () => list(10_000),
    ({ all }) => all.sort((a, b) => a.balance - b.balance).length,
  ),
  row(
    'Object.values of 10,000 objects',
    () => dictionary(10_000),
    ({ all }) => Object.values(all).reduce((total, { balance }) => total + balance, 0),
  ),
  row(
    'Object.entries of 10,000 objects',
    () => dictionary(10_000),
    ({ all }) => Object.entries(all).reduce((total, [key, { balance }]) => total + balance + key.length, 0),
  ),
  row(
    'one changed entry of a Map of 1,000,000',
    () => accounts(1_000_000),
    ({ all }) => void (all.get('account 77')!.balance += 1),
  ),
];

/** The CPU time of one run in microseconds: the median of the second half of all turns. */
function measure({ state, handle, isQuery }: Row, side: Side): number {
  const plain = state();
  const tracked = new TrackedState(plain);
  const runs: Readonly<Record<Side, () => void>> = {
    plain: () => handle(plain),
    command: () => {
      handle(tracked.writable);
      tracked.commit();
    },
    query: () => {
      tracked.query(handle);
      tracked.rollback();
    },
  };
  const run = runs[side === 'plain' || !isQuery ? side : 'query'];
  const times: number[] = [];
  for (let turn = 0; turn < TURNS; turn++) {
    const before = process.cpuUsage();
    const end = performance.now() + TURN_MS;
    let count = 0;
    do {
      run();
      count++;
    } while (performance.now() < end);
    const { user, system } = process.cpuUsage(before);
    times.push((user + system) / count);
  }
  return median(times.slice(TURNS / 2).sort((a, b) => a - b));
}

/** Measures in a fresh process, as the engine compiles a handler for the kind of state that it has seen. */
function measureAlone({ name }: Row, side: Side): number {
  return Number(execFileSync(process.execPath, [process.argv[1]!, name, side], { encoding: 'utf8' }));
}

const [, , text = '', side] = process.argv;
const rows = ROWS.filter(({ name }) => name.includes(text));
if (side !== undefined) {
  console.log(measure(rows.find(({ name }) => name === text)!, side as Side));
} else {
  console.log('| one handler | plain data, µs | the state, µs | ratio |\n|---|---|---|---|');
  for (const each of rows) {
    const rounds = Array.from({ length: ROUNDS }, () => SIDES.map((of) => measureAlone(each, of)));
    const [plain, tracked] = SIDES.map((_, index) =>
      median(rounds.map((times) => times[index]!).sort((a, b) => a - b)),
    );
    console.log(`| ${each.name} | ${plain!.toFixed(1)} | ${tracked!.toFixed(1)} | ${(tracked! / plain!).toFixed(1)} |`);
  }
}
