import { createHash } from 'node:crypto';
import { createRequire } from 'node:module';
import { modulesOf } from './bundle-layout.ts';
import { NormalForm } from './normal-form.ts';
import type { Release } from './release-file.ts';
import { builtBundleOf } from './release-rules.ts';

/**
 * Identifies the program of a release: its code without comments, formatting, rules, and what the build has added. It is never
 * stored, so it may change between versions of aeron-ts. Whoever changes the output of a build has to teach it the new form.
 */
export interface Fingerprint {
  /** Whether the file has a source map, as every build does. */
  readonly isBuilt: boolean;
  readonly code: string;
  /** Covers the original names of functions, and which modules are strict. Builds for format 1 have lost both. */
  readonly details: string | undefined;
}

/** Parses the code, which takes about a second for each megabyte. Returns undefined if that fails. */
export function fingerprintOf(release: Release): Fingerprint | undefined {
  const { parse }: typeof import('acorn') = createRequire(import.meta.url)('acorn');
  const { code, map, format } = builtBundleOf(release);
  const form = new NormalForm(code);
  try {
    const program = parse(code, { ecmaVersion: 'latest', allowReturnOutsideFunction: true });
    form.add([release.name, release.version, map ? modulesOf(program, code, map.mappings, form) : program.body]);
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof RangeError) {
      return undefined;
    }
    throw error;
  }
  return { isBuilt: Boolean(map), code: hashOf(form.text), details: format === 1 ? undefined : hashOf(form.details) };
}

/** Returns undefined if it cannot be told: files of different tools differ even for the same source. */
export function haveSameProgram(one: Fingerprint | undefined, other: Fingerprint | undefined): boolean | undefined {
  if (one === undefined || other === undefined || one.isBuilt !== other.isBuilt) {
    return undefined;
  }
  return one.code === other.code && (one.details ?? other.details) === (other.details ?? one.details);
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
