import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { z } from 'zod';
import { defineService } from '../../../src/kit/definition/mod.ts';
import { initialStateOf } from '../../../src/kit/host/machine/handlers.ts';
import { ServiceCore } from '../../../src/kit/host/machine/service-core.ts';
import { migratedCore } from '../../../src/kit/host/machine/snapshot.ts';
import { RowScan } from '../../../src/kit/host/switch/row-check.ts';
import { acceptsSameRows, table } from '../../../src/kit/table/mod.ts';

/** No two of these accept the same values. */
const fields = () => [
  z.number(),
  z.coerce.number(),
  z.int(),
  z.number().min(1),
  z.number().min(2),
  z.number().gt(1),
  z.number().max(1),
  z.bigint().min(1n),
  z.string(),
  z.string().min(2),
  z.string().max(2),
  z.string().max(3),
  z.string().length(2),
  z.string().regex(/a/),
  z.string().regex(/a/i),
  z.email(),
  z.uuid(),
  z.uuidv7(),
  z.enum(['a']),
  z.enum(['a', 'b']),
  z.literal(1),
  z.literal('1'),
  z.boolean(),
  z.date(),
  z.string().optional(),
  z.string().nullable(),
  z.string().default('a'),
  z.array(z.string()),
  z.array(z.int()),
  z.array(z.int()).max(1),
  z.object({ a: z.int() }),
  z.object({ b: z.int() }),
  z.strictObject({ a: z.int() }),
  z.looseObject({ a: z.int() }),
  z.object({ a: z.int() }).catchall(z.string()),
];
const rowOf = (value: z.ZodType) => z.object({ id: z.int(), value });

describe('The schemas of a table in two releases', () => {
  it('are the same only if each part of their definitions is', () => {
    const [before, after] = [fields().map(rowOf), fields().map(rowOf)];
    for (const [i, present] of before.entries()) {
      assert.deepEqual(
        after.flatMap((next, j) => (acceptsSameRows(present, next) ? [j] : [])),
        [i],
      );
    }
  });

  it('are never the same with a function, which may depend on other code', () => {
    const isShort = (text: unknown) => String(text).length < 5;
    for (const schema of [
      rowOf(z.string().refine(isShort)),
      rowOf(z.string().trim()),
      rowOf(z.string()).refine(isShort),
      rowOf(z.string()).catchall(z.string().refine(isShort)),
      (row: object) => ({ ...row }),
    ]) {
      assert.equal(acceptsSameRows(schema, schema), false);
    }
  });

  it('decide whether a deploy reads the stored rows', () => {
    const serviceWith = (
      schema: z.ZodType<{ id: number }, { id: number }> | ((row: { id: number }) => { id: number }),
    ) => defineService({ name: 'notes', state: () => ({ notes: table(schema, { key: 'id' }) }), commands: {} });
    const service = serviceWith(rowOf(z.string()));
    const { notes } = initialStateOf(service) as ReturnType<typeof service.state>;
    const rows = Array.from({ length: 2000 }, (_, id) => ({ id, value: 'x'.repeat(100) }));
    const report = (error: Error) => assert.fail(error);
    const old = new ServiceCore(service, { notes: notes.from(rows) }, report);
    const core = migratedCore(old, service, report);
    const scan = (schema: Parameters<typeof serviceWith>[0]) => {
      const rowScan = new RowScan(core, migratedCore(core, serviceWith(schema), report));
      return rowScan.step(1) ?? (rowScan.isDone ? 'nothing to read' : 'reads on');
    };
    assert.equal(scan(rowOf(z.string('another message'))), 'nothing to read');
    assert.equal(
      scan((row) => row),
      'nothing to read',
    );
    assert.equal(scan(rowOf(z.string().max(100))), 'reads on');
    assert.match(scan(rowOf(z.string().max(99))), /does not match the schema of its table: [^;]*; set version: 2/);
    const withField = (note: z.ZodType) => scan(rowOf(z.string()).extend({ note }) as never);
    assert.match(
      withField(z.string()),
      /field 'note': .*; if the field is new, give it a default or make it optional;/,
    );
    assert.equal(withField(z.string().optional()), 'reads on');
  });
});
