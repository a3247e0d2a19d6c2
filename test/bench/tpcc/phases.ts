import { deepEqual } from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { runCalls } from '../application/phases.ts';
import type { Measure } from '../measurement.ts';
import { type Acknowledged, brokenConditions, readTables } from './conditions.ts';
import { Mix } from './mix.ts';
import { batches } from './population.ts';
import { type Database, FULL_SCALE, type Scale, UNKNOWN_ITEM } from './schema.ts';

const LOADS_IN_FLIGHT = 8;
/** So many transactions run one by one at first, so that all systems must return the same results. */
const COMPARED_COUNT = 300;

/** Runs the mix on one system, and counts what it acknowledges. */
export class Terminal {
  readonly acknowledged: Acknowledged = { orders: 0, payments: 0 };
  readonly #database: Database;
  readonly #mix: Mix;

  private constructor(database: Database, scale: Scale) {
    this.#database = database;
    this.#mix = new Mix(scale);
  }

  static async load(database: Database, scale: Scale): Promise<Terminal> {
    const all = batches(scale);
    const lane = async (): Promise<void> => {
      for (const [table, rows] of all) {
        await database.load(table, rows);
      }
    };
    await Promise.all(Array.from({ length: LOADS_IN_FLIGHT }, lane));
    await database.prepare?.();
    return new Terminal(database, scale);
  }

  readonly runNext = async (): Promise<unknown> => {
    const transaction = this.#mix.next();
    const result = await this.#database.run(transaction);
    this.acknowledged.orders += Number(transaction.name === 'newOrder' && result !== UNKNOWN_ITEM);
    this.acknowledged.payments += Number(transaction.name === 'payment');
    return result;
  };
}

/**
 * Returns `<window>-rate`, `-p50` and `-p99` for each number of transactions in flight, and a `checksum` of the first results.
 * @throws AssertionError if the rows are inconsistent afterwards
 */
export async function measureDatabase(
  database: Database,
  windows: readonly number[],
  seconds: number,
): Promise<Measure> {
  const { acknowledged, runNext } = await Terminal.load(database, FULL_SCALE);
  const hash = createHash('sha256');
  for (let count = 0; count < COMPARED_COUNT; count++) {
    hash.update(JSON.stringify(await runNext(), comparable));
  }
  const measure: Record<string, number> = { checksum: hash.digest().readUIntBE(0, 6) };
  await runCalls(runNext, windows.at(-1)!, seconds, 0);
  for (const window of windows) {
    for (const [name, value] of Object.entries(await runCalls(runNext, window, seconds, 0))) {
      measure[`${window}-${name}`] = value;
    }
  }
  const broken = brokenConditions(await readTables(database), FULL_SCALE, acknowledged);
  deepEqual(broken, [], `these consistency conditions are broken: ${broken.join(', ')}`);
  return measure;
}

/** Leaves out what depends on the system: times, and the order of properties. */
function comparable(key: string, value: unknown): unknown {
  if (key === 'at' || key === 'delivered') {
    return value !== null;
  }
  const isRecord = typeof value === 'object' && value !== null && !Array.isArray(value);
  return isRecord ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value;
}
