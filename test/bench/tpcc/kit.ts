import { Rejection } from 'aeron-ts/kit';
import { type Database, type Row, type TableName, UNKNOWN_ITEM } from './schema.ts';

/** @param call calls a handler of service.ts by its name */
export function kitDatabase(call: (name: string, input: unknown) => Promise<unknown>): Database {
  return {
    load: (name, rows) => call('load', { name, rows }),
    run: ({ name, input }) =>
      call(name, input).catch((error: unknown) => {
        if (error instanceof Rejection && error.code === UNKNOWN_ITEM) {
          return UNKNOWN_ITEM;
        }
        throw error;
      }),
    async read<Name extends TableName>(name: Name): Promise<Row<Name>[]> {
      const all: Row<Name>[] = [];
      for (let after: string | null | undefined; after !== null;) {
        const { rows, next } = (await call('page', { name, after })) as { rows: Row<Name>[]; next: string | null };
        all.push(...rows);
        after = next;
      }
      return all;
    },
  };
}
