import { z } from 'zod';
import type { ImportOptions } from '../../../src/cli/transfer/import-session.ts';
import { Importer } from '../../../src/cli/transfer/importer.ts';
import { Replacer } from '../../../src/cli/transfer/replacer.ts';
import { encode } from '../../../src/kit/encoding/mod.ts';
import { IMPORT_CALL } from '../../../src/kit/host/mod.ts';
import { defineService, table } from '../../../src/kit/mod.ts';
import { mockCluster } from '../../../src/kit/testing/mod.ts';
import { tableText } from '../../../src/kit/transfer/mod.ts';
import { notApplied } from '../../../src/kit/wire/mod.ts';

/** The default of a cluster. */
const MAX_MESSAGE_LENGTH = 128 * 1024;

type Row = { id: string; paid?: boolean } & { [Field in 'price' | 'b' | 'c' | 'n' | 'pin' | 'cards']?: unknown };

const Order = z.object({
  id: z.string(),
  ownerName: z.string(),
  price: z.number().min(-100),
  at: z.date(),
  paid: z.boolean().optional(),
});

/** A mock cluster with the table 'rows'. */
export function mockTable(schema: object = Order, limits = {}, hidden: string[] = [], topics = {}, indexes = {}) {
  const rows = table(schema as (row: Row) => Row, { key: 'id', indexes });
  const mock = mockCluster(
    defineService({
      name: 'rows',
      limits,
      hidden,
      topics,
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
  /** What the log and the history would have. */
  const traffic: unknown[] = [];
  const send: ImportOptions['send'] = async (request) => {
    if (encode(request).length > MAX_MESSAGE_LENGTH) {
      throw notApplied('MESSAGE_TOO_LONG', 'the call is too long; send it in parts');
    }
    traffic.push(request);
    try {
      return mock.call(IMPORT_CALL, request, { credential: 'operator:ops' });
    } catch (error) {
      traffic.push(Object(error).details);
      throw error;
    }
  };
  /** Reads a file in chunks that split characters and line breaks. */
  const optionsFor = (file: string | Uint8Array, options: Partial<ImportOptions>): ImportOptions => {
    const bytes = Buffer.from(file);
    const step = bytes.length < 1000 ? 3 : 4093;
    const read = (): Uint8Array[] =>
      Array.from({ length: Math.ceil(bytes.length / step) }, (_, i) => bytes.subarray(step * i, step * (i + 1)));
    return { table: 'rows', format: 'csv', read, send, note: (it) => notes.push(it), ...options };
  };
  const load = async (
    file: string | Uint8Array,
    options: Partial<ImportOptions> & { again?: boolean } = {},
  ): Promise<Importer> => {
    const importer = new Importer(optionsFor(file, options));
    await importer.run(options.again);
    return importer;
  };
  const compare = async (
    file: string,
    options: Partial<ImportOptions> = {},
  ): Promise<{ replacer: Replacer; shown: string[] }> => {
    const replacer = new Replacer(optionsFor(file, options));
    const shown: string[] = [];
    await replacer.compare((line) => shown.push(line));
    return { replacer, shown };
  };
  const save = (format: 'csv' | 'jsonl', names: string[] = [], withHidden: boolean = false): string =>
    Array.from(tableText(mock.state, names, { table: 'rows', format, withHidden }), ({ text }) => text).join('');
  return { mock, notes, traffic, send, load, compare, save, rows: (): Row[] => mock.state.rows.range() };
}
