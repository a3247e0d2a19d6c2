import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { guarded, installGuard, localTimeZone, unguarded, useTimeZone } from '../../src/platform/guard/mod.ts';
import { Draw } from '../../src/simulation/internal.ts';
import { onMachineIn } from '../machine-zone.ts';

const ZONES = [
  'UTC',
  'Europe/Berlin',
  'America/New_York',
  'Australia/Lord_Howe',
  'Pacific/Apia',
  'Asia/Tokyo',
  'XYZ-3',
];
/** Includes days on which clocks in these zones were changed. */
const DAYS = (
  '2027-03-28|2027-10-31|2027-03-14|2027-11-07|2027-04-04|2011-12-30|1949-07-01|1850-01-01|0050-01-01|+012027-07-01|2027|' +
  '2027-03|2027-3-1|2027-02-31|2027-13-01|3/28/2027|2027/10/31|March 1, 2027|Mon, 01 Mar 2027|1-Mar-2027|1.3.27|12|never'
).split('|');
const TIMES = ['', '', '01:45', '02:30', '03:00:07', '10:00:00.123', '24:00', '2:30 pm', '9:5'];
const ENDS = ['Z', 'z', '+02:00', '-0330', ' -05', ' GMT', ' GMT+0100 (CET)', ' est', ' (UTC)', ' (a (b', ' ', '\0Z'];

function texts(): string[] {
  const draw = Draw.seeded(1, 'dates');
  return Array.from({ length: 600 }, () => {
    const [day, time] = [draw.pick(DAYS), draw.pick(TIMES)];
    const both = draw.chance(0.2) ? `${time} ${day}` : `${day}${time && draw.pick(['T', 't', ' ', ', ', '-'])}${time}`;
    return `${draw.chance(0.1) ? draw.pick([' ', 'UTC ']) : ''}${both}${draw.chance(0.5) ? draw.pick(ENDS) : ''}`;
  });
}

function otherUses(): number[] {
  class Day extends Date {}
  const text = '2027-03-01T10:00';
  const values = [[text], Object(text), { [Symbol.toPrimitive]: () => text }, { valueOf: () => 7 }, new Date(5), null];
  const uses = [
    ['getSeconds'],
    ['getYear'],
    ['setSeconds', 0, 0],
    ['setSeconds', 7200],
    ['setMilliseconds', 0],
    ['setYear', 49],
  ] as const;
  return [
    new Day(text).getTime(),
    ...values.map((value) => new Date(value).getTime()),
    ...['2027-10-31T01:30:05Z', '2027-12-31T23:30Z', '1850-01-01', 'invalid'].flatMap((time) =>
      uses.map(([name, ...given]) => Reflect.get(Date.prototype, name).apply(new Date(time), given)),
    ),
  ];
}

describe('A guarded callback with a time zone', () => {
  for (const name of ZONES) {
    it(`gets the dates of a machine in ${name} on a machine elsewhere`, (test) => {
      const given = texts();
      const compute = () => [...otherUses(), ...given.map((text) => `${text}: ${Date.parse(text)} ${+new Date(text)}`)];
      const [zone, expected] = onMachineIn(name, () => [localTimeZone(), compute()] as const);
      test.after(installGuard());
      const callback = guarded('onMessage', () => {
        useTimeZone(zone);
        return compute();
      });
      assert.deepEqual(onMachineIn('Asia/Kathmandu', callback), expected);
    });
  }

  it('leaves the zone of the machine to all other code', (test) => {
    test.after(installGuard());
    const parse = () => Date.parse('1970-01-01T00:00');
    const callback = guarded('onMessage', () => {
      useTimeZone(-1);
      return [unguarded(parse), guarded('of another service', parse)(), parse()];
    });
    assert.deepEqual(
      onMachineIn('UTC', () => [...callback(), parse()]),
      [0, 0, 60_000, 0],
    );
  });
});
