import assert from 'node:assert/strict';
import { z } from 'zod';
import type { ImportOptions } from '../../../src/cli/transfer/import-session.ts';
import { mockTable } from './mock-table.ts';

type Options = Partial<ImportOptions>;

export const JSONL = { format: 'jsonl' } as const;
export const withField = (b: z.ZodType): object => z.object({ id: z.string(), b });
export const csvOf = (cells: readonly string[], delimiter: string = ','): string =>
  `id${delimiter}b\n${cells.map((cell, i) => `r${i}${delimiter}${cell}\n`).join('')}`;
export const jsonOf = (values: readonly string[]): string =>
  values.map((value, i) => `{"id":"r${i}","b":${value}}\n`).join('');

/** Returns the values of the field 'b' after an import. */
export async function imported(field: z.ZodType, file: string, options: Options = {}): Promise<unknown[]> {
  const { load, rows } = mockTable(withField(field));
  await load(file, options);
  return rows().map(({ b }) => b);
}

/** Expects a refusal, and then resumes with the options that it has named. */
export async function afterAdvice(
  field: z.ZodType,
  file: string,
  refusal: RegExp,
  advised: Options,
  first: Options = {},
): Promise<unknown[]> {
  const { load, rows } = mockTable(withField(field));
  await assert.rejects(load(file, first), refusal);
  await load(file, { ...first, ...advised });
  return rows().map(({ b }) => b);
}
