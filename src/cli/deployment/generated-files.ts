import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { withSlashes } from '../../agrona/internal.ts';

const STAMP = '# Written by `aeron target add`, which keeps this file once you edit it.';

/** Texts by their paths. */
export type Files = Readonly<Record<string, string>>;

export function isEdited(text: string): boolean {
  return text !== stamped(text.replace(new RegExp(`^${STAMP}.*\n`, 'm'), ''));
}

/** Returns the paths of wanted files that are missing, or were generated with another text. */
export function outOfDate(present: Files, wanted: Files): string[] {
  return Object.keys(wanted).filter((path) => !present[path]?.includes(stampOf(wanted[path]!)));
}

/** Replaces or deletes the files that the user has not edited. */
export function update(folder: string, present: Files, wanted: Files): void {
  for (const path of Object.keys({ ...present, ...wanted })) {
    const [before, text, file] = [present[path], wanted[path], join(folder, path)];
    if (before !== undefined && isEdited(before)) {
      continue;
    }
    if (text === undefined) {
      rmSync(file);
    } else {
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, stamped(text), { mode: text.startsWith('#!') ? 0o755 : 0o644 });
    }
  }
}

function stampOf(text: string): string {
  return `${STAMP} (${createHash('sha256').update(text).digest('hex').slice(0, 8)})\n`;
}

function stamped(text: string): string {
  return text.replace(/^(#!.*\n)?/, (interpreter) => interpreter + stampOf(text));
}

export function readFiles(folder: string): Files {
  const paths = existsSync(folder) ? readdirSync(folder, { recursive: true, encoding: 'utf8' }) : [];
  return Object.fromEntries(
    paths
      .filter((path) => statSync(join(folder, path)).isFile())
      .map((path) => [withSlashes(path), readFileSync(join(folder, path), 'utf8').replaceAll('\r\n', '\n')]),
  );
}
