import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { encode } from '../../../src/kit/encoding/mod.ts';
import { fromJson, toJson } from '../../../src/kit/http/mod.ts';
import { plainValue } from '../encoding/plain-values.ts';

describe('plain data as JSON', () => {
  it('comes back exactly, in the same order', async () => {
    const lookAlike = fc.dictionary(fc.constantFrom('$', '$$', '$bigint', '$$map', '$undefined', 'a$'), plainValue);
    await fc.assert(
      fc.property(fc.oneof(plainValue, lookAlike), (value) => {
        assert.deepEqual(encode(fromJson(toJson(value))), encode(value));
      }),
      { numRuns: 1000 },
    );
  });

  it('is written as the documentation says', () => {
    const value = [
      5n,
      new Date(0),
      Uint8Array.of(1, 2),
      new Map([['a', 1]]),
      new Set([1]),
      undefined,
      2 ** 53,
      -0,
      { $ref: 1.5 },
    ];
    assert.equal(
      toJson([...value, new Date(Number.NaN)]),
      '[{"$bigint":"5"},{"$date":"1970-01-01T00:00:00.000Z"},{"$bytes":"AQI="},{"$map":[["a",1]]},{"$set":[1]},{"$undefined":true},' +
        '{"$number":"9007199254740992"},{"$number":"-0"},{"$$ref":1.5},{"$date":null}]',
    );
    assert.deepEqual(fromJson('{"$date":"1970-01-01T00:00:00Z"}'), new Date(0));
    assert.equal((fromJson('{"$date":null}') as Date).getTime(), Number.NaN);
  });

  it('accepts every date of RFC 3339, and none that does not exist', () => {
    for (const [text, moment] of Object.entries({
      '2026-01-31T18:00:00.1Z': '2026-01-31T18:00:00.100Z',
      '2026-01-31t18:00:00.123999999z': '2026-01-31T18:00:00.123Z',
      '2026-01-31 18:00:00-00:00': '2026-01-31T18:00:00.000Z',
      '2024-03-01T00:15:07.05+05:45': '2024-02-29T18:30:07.050Z',
      '2016-12-31T15:59:60-08:00': '2017-01-01T00:00:00.000Z',
      '0001-01-01T00:00:00Z': '0001-01-01T00:00:00.000Z',
      '-271821-04-20T00:00:00.000Z': '-271821-04-20T00:00:00.000Z',
    })) {
      assert.deepEqual(fromJson(`{"$date":"${text}"}`), new Date(moment), text);
    }
    for (const end of ['29T00:00:00+01:00', '01T24:00:00Z', '01T00:00:61Z', '01T00:00:00+24:00', '01T00:00:00.Z']) {
      assert.throws(() => fromJson(`{"$date":"2026-02-${end}"}`), { code: 'INVALID_JSON' }, end);
    }
  });

  it('refuses what it would have to guess, and names the place', () => {
    for (const json of [
      ...['9007199254740992', '-9007199254740993', '1e999', '{"$ref":1}', '{"$undefined":false}', '{"$number":""}'],
      ...[
        '{"$bigint":5}',
        '{"$bigint":""}',
        '{"$bigint":"0x10"}',
        '{"$bigint":"5","b":1}',
        '{"$bytes":"AQI"}',
        '{"$bytes":"A==="}',
      ],
      ...['{"$date":"2026-02-30T00:00:00Z"}', '{"$date":"2026-01-01T00:00:00"}', '{"$date":0}', '{"$date":"never"}'],
      ...['{"$set":[1,1]}', '{"$set":{}}', '{"$map":[[1]]}', '{"$map":[[1,2],[1,3]]}'],
    ]) {
      assert.throws(() => fromJson(`{"a":[${json}]}`), { code: 'INVALID_JSON', message: /^value\.a\.0/ }, json);
    }
  });

  it('does not write what is not plain data', () => {
    const circle: unknown[] = [];
    circle.push(circle);
    for (const value of [() => 1, Symbol(), new (class Point {})(), new Float32Array(1), circle]) {
      assert.throws(() => toJson({ a: value }), { code: 'NOT_PLAIN_DATA', message: /^value\.a/ });
    }
  });
});
