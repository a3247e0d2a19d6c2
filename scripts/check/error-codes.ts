import { getSystemErrorMap } from 'node:util';
import { ERROR_CODES } from '../../src/platform/mod.ts';
import { REJECTION_CODES } from '../generate/rejections.ts';
import { type SourceFile, withoutComments } from './imports.ts';

/**
 * Codes of errors that `ERROR_CODES` does not explain: those that are thrown, which the compiler rejects as well unless a type
 * is cast, and those that comments name, as in `@throws ClusterError TIMEOUT, CLOSED`.
 */
export function codesNotInTable(files: readonly SourceFile[]): string[] {
  return files.flatMap(({ path, text }) => {
    const thrown = withoutComments(text).matchAll(/(?:(?:Error|Event)(?:<[^>]*>)?|\bsuper)\(\s*'([A-Z][A-Z0-9_]+)'/g);
    const named = text.matchAll(/\* .*?\b[A-Z]\w+Error ([A-Z][A-Z0-9_]+(?:, [A-Z][A-Z0-9_]+)*)\b/g);
    return [...thrown, ...named]
      .flatMap(([, codes]) => codes!.split(', '))
      .filter((code) => !Object.hasOwn(ERROR_CODES, code))
      .map((code) => `${path}: ${code}`);
  });
}

/** Codes of `ERROR_CODES` that are neither used in the sources nor codes of system errors. */
export function unusedCodes(files: readonly SourceFile[]): string[] {
  const used = new Set([...getSystemErrorMap().values()].map(([code]) => code));
  for (const { text } of files.filter(({ path }) => path !== 'platform/error-codes.ts')) {
    for (const [word] of withoutComments(text).matchAll(/\b[A-Z][A-Z0-9_]+\b/g)) {
      used.add(word);
    }
  }
  return Object.keys(ERROR_CODES).filter((code) => !used.has(code));
}

/** Rejections that the sources throw, but the page of errors does not list, and the reverse. */
export function rejectionsOutOfStep(files: readonly SourceFile[]): string[] {
  const thrown = files.flatMap(({ path, text }) =>
    [...withoutComments(text).matchAll(/(?:new Rejection(?:<[^(]*>)?|\.rejection|\brejectionOf)\(\s*'(\w+)'/g)].map(
      ([, code]) => ({ path, code: code! }),
    ),
  );
  return [
    ...thrown
      .filter(({ code }) => !REJECTION_CODES.includes(code))
      .map(({ path, code }) => `${path}: add ${code} to scripts/generate/rejections.ts`),
    ...REJECTION_CODES.filter((listed) => !thrown.some(({ code }) => code === listed)).map(
      (code) => `nothing throws ${code}: remove it from scripts/generate/rejections.ts`,
    ),
  ];
}
