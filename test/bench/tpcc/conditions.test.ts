import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import { mockCluster } from 'aeron-ts/kit/testing';
import { type Acknowledged, brokenConditions, readTables, type Tables } from './conditions.ts';
import { kitDatabase } from './kit.ts';
import { Terminal } from './phases.ts';
import type { Scale } from './schema.ts';
import { service } from './service.ts';

const SCALE: Scale = { warehouses: 2, items: 50, customers: 10 };
const LOST = ['2', '4', '11', 'acknowledged'];

/** The index of a pending order between two others of its district. */
function middleOf(pending: Tables['pending']): number {
  return pending.findIndex(({ d }, index) => pending[index - 1]?.d === d && pending[index + 1]?.d === d);
}

/** Each fault, and the conditions that it breaks. */
const FAULTS: readonly (readonly [what: string, plant: (tables: Tables) => unknown, broken: readonly string[]])[] = [
  ['a lost update of a warehouse', ({ warehouses }) => warehouses[0]!.ytd--, ['1', '8']],
  ['a lost update of a district', ({ districts }) => districts[0]!.ytd--, ['1', '9']],
  ['a lost update of a customer', ({ customers }) => customers[0]!.balance++, ['10', '12']],
  ['an order id that was not rolled back', ({ districts }) => districts[0]!.next++, ['2']],
  ['a lost order', ({ orders }) => orders.pop(), LOST],
  ['a gap among the pending orders', ({ pending }) => pending.splice(middleOf(pending), 1), ['3', '5', '11']],
  ['a lost order line', ({ lines }) => lines.shift(), ['4', '6']],
  ['a delivery that missed a line', ({ lines }) => Object.assign(lines[0]!, { delivered: null }), ['7']],
  ['a payment that was recorded twice', ({ history }) => history.push(history[0]!), ['8', '9', '10', 'acknowledged']],
];

describe('The consistency conditions of TPC-C', () => {
  let tables: Tables;
  let acknowledged: Acknowledged;

  before(async () => {
    const cluster = mockCluster(service);
    const database = kitDatabase(async (name, input) => cluster.call(name, input));
    const terminal = await Terminal.load(database, SCALE);
    for (let count = 0; count < 400; count++) {
      await terminal.runNext();
    }
    tables = await readTables(database);
    acknowledged = terminal.acknowledged;
  });

  it('hold after the mix has run on the service', () => {
    assert.deepEqual(brokenConditions(tables, SCALE, acknowledged), []);
  });

  it('notice a transaction that was acknowledged and then lost as a whole', () => {
    const more = { ...acknowledged, payments: acknowledged.payments + 1 };
    assert.deepEqual(brokenConditions(tables, SCALE, more), ['acknowledged']);
  });

  for (const [what, plant, broken] of FAULTS) {
    it(`notice ${what}`, () => {
      const damaged = structuredClone(tables);
      plant(damaged);
      assert.deepEqual(brokenConditions(damaged, SCALE, acknowledged), broken);
    });
  }
});
