import { z } from 'zod';
import { Importer, type ImportOptions } from '../../../src/cli/transfer/importer.ts';
import { IMPORT_CALL } from '../../../src/kit/host/mod.ts';
import { defineService, table } from '../../../src/kit/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';
import { tableText } from '../../../src/kit/transfer/mod.ts';

type Row = { id: string; paid?: boolean } & { [Field in 'price' | 'b' | 'c' | 'n' | 'pin' | 'cards']?: unknown };

const Order = z.object({
  id: z.string(),
  ownerName: z.string(),
  price: z.number().min(-100),
  at: z.date(),
  paid: z.boolean().optional(),
});

/** A mock cluster with the table 'rows'. */
export function mockTable(schema: object = Order, limits = {}) {
  const rows = table(schema as (row: Row) => Row, { key: 'id' });
  const mock = mockCluster(
    defineService({
      name: 'rows',
      limits,
      state: () => ({ rows }),
      commands: {
        add: (state, row: Row) => void state.rows.insert(row),
        remove: (state, id: string) => state.rows.delete(id),
        pay: (state, id: string) => void state.rows.update(id, { paid: true }),
      },
      queries: { size: (state) => state.rows.size },
    }),
  );
  const notes: string[] = [];
  const send: ImportOptions['send'] = async (request) =>
    mock.call(IMPORT_CALL, request, { credential: 'operator:ops' });
  /** Imports a file, in chunks that split characters and line breaks. */
  const load = async (file: string | Uint8Array, options: Partial<ImportOptions> = {}): Promise<Importer> => {
    const bytes = Buffer.from(file);
    const step = bytes.length < 1000 ? 3 : 4093;
    const importer = new Importer({ table: 'rows', format: 'csv', send, note: (it) => notes.push(it), ...options });
    await importer.run(
      Array.from({ length: Math.ceil(bytes.length / step) }, (_, i) => bytes.subarray(step * i, step * (i + 1))),
    );
    return importer;
  };
  const save = (format: 'csv' | 'jsonl', hidden: string[] = [], withHidden: boolean = false): string =>
    Array.from(tableText(mock.state, hidden, { table: 'rows', format, withHidden }), ({ text }) => text).join('');
  return { mock, notes, send, load, save, rows: (): Row[] => mock.state.rows.range() };
}
