import assert from 'node:assert/strict';
import fs from 'node:fs';
import os from 'node:os';
import { describe, it } from 'node:test';
import { ownDirectory, removeAbandoned } from '../../src/launch/directory-owner.ts';

describe('The directories of embedded drivers', () => {
  it('are removed only when their process ran here, and has ended', (t) => {
    const parent = fs.mkdtempSync(`${os.tmpdir()}/embedded-`);
    t.after(() => fs.rmSync(parent, { recursive: true }));
    const uuid = (digit: number) => `${digit}0000000-0000-0000-0000-000000000000`;
    const ended = { startedAt: 'earlier' };
    const kept = {
      [`aeron-${uuid(1)}`]: {},
      [`aeron-${uuid(2)}`]: { ...ended, place: 'elsewhere' },
      'aeron-mine': ended,
      'aeron-standby-000000000001': { ...ended, dataDirectory: parent },
      'aeron-standby-000000000002': { dataDirectory: `${parent}/deleted` },
      [`other-${uuid(3)}`]: ended,
    };
    const standby = { 'aeron-standby-000000000003': { ...ended, dataDirectory: `${parent}/deleted` } };
    const leavers = Object.entries({ ...kept, ...standby, [`aeron-${uuid(4)}`]: ended }).map(([name, changes]) => {
      const leave = ownDirectory(`${parent}/${name}`, []);
      const file = `${parent}/${name}/owner.json`;
      fs.writeFileSync(file, JSON.stringify({ ...JSON.parse(fs.readFileSync(file, 'utf8')), ...changes }));
      return leave;
    });
    removeAbandoned(`${parent}/missing/aeron`);
    removeAbandoned(`${parent}/aeron`);
    assert.deepEqual(fs.readdirSync(parent).sort(), Object.keys(kept));
    assert.doesNotThrow(leavers.at(-1)!);
    assert.doesNotThrow(() => ownDirectory(`${parent}/aeron-mine`, ['missing.dat']));
  });
});
