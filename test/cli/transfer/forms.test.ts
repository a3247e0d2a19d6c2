import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type } from 'arktype';
import { z } from 'zod';
import { type ConversionOptions, dateFormOf } from '../../../src/kit/transfer/mod.ts';
import { mockTable } from './mock-table.ts';
import { afterAdvice, csvOf, imported, JSONL, jsonOf, withField } from './one-column.ts';

const DAY = new Date('2026-01-31');
const EVENING = new Date('2026-01-31T18:00Z');
const dates = (form: string): ConversionOptions => ({ dates: new Map([['b', dateFormOf(form)!]]) });

describe('A year of two digits', () => {
  it('needs its hundred years', async () => {
    const file = csvOf(['1/31/26', '2/1/50', '12/31/49', '31-Jan-26']);
    const refusal = /line 2: column 'b' has '1\/31\/26'.*no century.*--dates b=1950-2049$/;
    assert.deepEqual(await afterAdvice(z.date(), file, refusal, dates('1950-2049')), [
      DAY,
      new Date('1950-02-01'),
      new Date('2049-12-31'),
      DAY,
    ]);
    assert.deepEqual(await imported(z.date(), csvOf(['1/31/26']), dates('1900-1999')), [new Date('1926-01-31')]);
    assert.equal(dateFormOf('1950-2050'), undefined);
  });

  it('needs --date-order if it could also be first', async () => {
    const [file, refusal] = [csvOf(['31.01.26']), /if the year is last, add --date-order dmy/];
    assert.deepEqual(await afterAdvice(z.date(), file, refusal, { dateOrder: 'dmy' }, dates('2000-2099')), [DAY]);
  });

  it('may have a time', async () => {
    const options = { ...dates('2000-2099'), timeZone: 'UTC' };
    assert.deepEqual(await imported(z.date(), csvOf(['1/31/26 6:00 PM']), options), [EVENING]);
  });
});

describe('A number for a date', () => {
  for (const [cell, date, meaning] of [
    ['20260131', DAY, 'year, month and day'],
    ['1769882400', EVENING, 'seconds since 1970'],
    ['1769882400.25', new Date('2026-01-31T18:00:00.250Z'), 'seconds since 1970'],
    ['1769882400123', new Date('2026-01-31T18:00:00.123Z'), 'milliseconds since 1970'],
  ] as const) {
    it(`is read as ${meaning} with a note: ${cell}`, async () => {
      for (const schema of [withField(z.date()), withField(z.coerce.date()), type({ id: 'string', b: 'Date' })]) {
        const { load, rows, notes } = mockTable(schema);
        await load(csvOf([cell]));
        assert.deepEqual(rows()[0]!.b, date);
        assert.match(notes.join(), new RegExp(`Column 'b' .* read as ${meaning}`));
      }
      assert.deepEqual(await imported(z.date(), jsonOf([cell]), JSONL), [date]);
    });
  }

  it('stays a number or text for a field that takes one', async () => {
    const file = csvOf(['20260131']);
    assert.deepEqual(await imported(z.date().or(z.number()), file), [20260131]);
    assert.deepEqual(await imported(z.date().or(z.string()), file), ['20260131']);
    await assert.rejects(imported(z.number().max(9), file), ({ message }) => !/--dates/.test(message));
  });

  it('needs --dates unless all rows suggest the same unit', async () => {
    for (const [cells, form, values] of [
      [['1769882400', '-86400'], 'seconds', [EVENING, new Date('1969-12-31')]],
      [['1769882400000', '1769882400'], 'milliseconds', [EVENING, new Date(1769882400)]],
      [['2026013118'], 'seconds', [new Date(2026013118000)]],
      [['20260131', '99991231'], 'yyyymmdd', [DAY, new Date('9999-12-31')]],
    ] as const) {
      const refusal = RegExp(`line 2: .*${cells[1] ?? ''}.*--dates b=${form}`);
      assert.deepEqual(await afterAdvice(z.date(), csvOf(cells), refusal, dates(form)), values);
    }
  });

  it('is refused or noted if it does not fit the others', async () => {
    const file = csvOf(['20260131', '20260132']);
    await assert.rejects(imported(z.date(), file), /dates as yyyymmdd, but 20260132 does not look like one/);
    const { load, notes } = mockTable(withField(z.date()));
    await load(file, dates('seconds'));
    assert.match(notes.join(), /look like yyyymmdd, which are read as seconds/);
    assert.deepEqual(await imported(z.date(), csvOf(['20260131.0']), dates('yyyymmdd')), [DAY]);
  });

  it('needs the date system of a spreadsheet', async () => {
    const refusal = /line 2: column 'b' has '4\d+'.*--dates b=serial1900.*serial1904/;
    assert.deepEqual(await afterAdvice(z.date(), csvOf(['46053']), refusal, dates('serial1900')), [DAY]);
    assert.deepEqual(await afterAdvice(z.date(), csvOf(['44591']), refusal, dates('serial1904')), [DAY]);
  });

  it('needs a zone if the serials of its column have times', async () => {
    const file = csvOf(['46053', '46053,75', '46053.3333333333'], ';');
    assert.deepEqual(
      await afterAdvice(z.date(), file, /line 2: .*--time-zone/, { timeZone: 'Europe/Berlin' }, dates('serial1900')),
      [new Date('2026-01-30T23:00Z'), new Date('2026-01-31T17:00Z'), new Date('2026-01-31T07:00Z')],
    );
  });

  it('is refused if its form cannot hold it', async () => {
    for (const [cell, form, refusal] of [
      ['60', 'serial1900', /out of range/],
      ['1769882400000', 'seconds', /out of range/],
      ['20260230', 'yyyymmdd', /out of range/],
      ['1769882400.123456', 'seconds', /only milliseconds/],
      ['46.053', 'serial1904', /column 'b' has '46.053'/],
    ] as const) {
      await assert.rejects(imported(z.date(), csvOf([cell]), dates(form)), refusal);
    }
    await assert.rejects(imported(z.date(), 'id,c\nr,1', dates('seconds')), /no column 'b'/);
  });
});

describe('An amount', () => {
  it('may have parentheses or a minus behind it', async () => {
    const cells = ['(310.75)', '310.75-', '($310.75)', '$ (310.75)', '$-310.75', '(310,75)'];
    assert.deepEqual(new Set(await imported(z.number(), csvOf(cells, ';'))), new Set([-310.75]));
    assert.deepEqual(await imported(z.number(), csvOf(['(0.00)', '"(1,234.50)"'])), [0, -1234.5]);
    assert.deepEqual(await imported(z.bigint(), csvOf(['(5)', '5-'])), [-5n, -5n]);
    assert.deepEqual(await imported(z.string(), csvOf(cells, ';')), cells);
  });

  it('may have a currency sign', async () => {
    assert.deepEqual(await imported(z.number(), csvOf(['€12.50', '-€1', '3', '"€1,234"'])), [12.5, -1, 3, 1234]);
    assert.deepEqual(await imported(z.number(), csvOf(['"12,50 €"', '1.234 €'])), [12.5, 1234]);
    const refusal = /1.234 or 1234.*--decimal/;
    assert.deepEqual(await afterAdvice(z.number(), csvOf(['€1.234']), refusal, { decimal: 'comma' }), [1234]);
  });

  it('loses one of several currencies only with --convert', async () => {
    const refusal = /line 2: .*several currencies \(\$, €\).*--convert b/;
    assert.deepEqual(await afterAdvice(z.number(), csvOf(['$1', '€2']), refusal, { convert: ['b'] }), [1, 2]);
  });

  it('is refused with two signs, or half of its parentheses', async () => {
    for (const cell of ['(-5)', '-5-', '(5', '5)', '€5$', '5%', '1-2']) {
      await assert.rejects(imported(z.number(), csvOf([cell])), /line 2: column 'b'/, cell);
    }
  });

  it('does not change the numbers beside it where it is text', async () => {
    assert.deepEqual(await imported(z.unknown(), csvOf(['2.125', '"1,50 €"'])), [2.125, '1,50 €']);
  });
});
