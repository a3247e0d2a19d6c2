import { createHash } from 'node:crypto';
import { AeronError } from '../../../platform/mod.ts';

/*
 * A release file is UTF-8 text:
 *
 *     // aeron-ts release 1 <SHA-256 of everything after this line, in hex>
 *     // {"name":"ledger","version":1}
 *     // {"sources":["src/ledger.ts"],"mappings":"..."}
 *     <a CommonJS module that exports the definition>
 */
const FORMAT = 1;
const FIRST_LINE = /^\/\/ aeron-ts release (\d+) ([0-9a-f]{64})\n/;
const MAX_FIRST_LINE_LENGTH = 100;
const NEWLINE = 10;
const COMMENT = '// ';

export const MAX_RELEASE_LENGTH = 16 * 1024 ** 2;

/** A verified release file. */
export interface Release {
  /** 64 hexadecimal digits. */
  readonly hash: string;
  /** The name of the service. */
  readonly name: string;
  /** The version of the service. Many releases may have the same one. */
  readonly version: number;
  /** The whole file. */
  readonly bytes: Uint8Array;
}

/** A CommonJS module with its source map. */
export interface Bundle {
  readonly code: string;
  readonly map?: { readonly sources: string[]; readonly mappings: string } | null;
}

/** @throws AeronError INVALID_RELEASE if it is too long */
export function packRelease({ name, version, code, map = null }: Bundle & Pick<Release, 'name' | 'version'>): Release {
  const body = [COMMENT + JSON.stringify({ name, version }), COMMENT + JSON.stringify(map), code].join('\n');
  return parseRelease(new TextEncoder().encode(`// aeron-ts release ${FORMAT} ${sha256(body)}\n${body}`));
}

/**
 * Verifies a release file without running its code.
 * @param origin names the file in errors
 * @throws AeronError INVALID_RELEASE
 */
export function parseRelease(bytes: Uint8Array, origin = 'the release'): Release {
  const invalid = (reason: string) => new AeronError('INVALID_RELEASE', `${origin} ${reason}`);
  if (bytes.length > MAX_RELEASE_LENGTH) {
    throw invalid(
      `has ${bytes.length} bytes, and the limit is ${MAX_RELEASE_LENGTH}; import less, and load large data with commands`,
    );
  }
  const [line, format, hash] = FIRST_LINE.exec(textOf(bytes.subarray(0, MAX_FIRST_LINE_LENGTH))) ?? [];
  if (line === undefined) {
    throw invalid('is not a release file, or is damaged; create one with `aeron build`');
  }
  if (Number(format) !== FORMAT) {
    throw invalid(`has format ${format}, and this aeron-ts reads format ${FORMAT}; upgrade aeron-ts`);
  }
  const body = bytes.subarray(line.length);
  if (sha256(body) !== hash) {
    throw invalid(`is damaged: its content does not match its hash ${hash}; copy or build it again`);
  }
  const { name, version } = headerOf(textOf(body.subarray(COMMENT.length, body.indexOf(NEWLINE))));
  if (typeof name !== 'string' || typeof version !== 'number') {
    throw invalid('does not name its service and version; create it with `aeron build`');
  }
  return { hash, name, version, bytes };
}

export function bundleOf({ bytes }: Release): Bundle {
  const nextLine = (offset: number) => bytes.indexOf(NEWLINE, offset) + 1;
  const mapOffset = nextLine(nextLine(0));
  const codeOffset = nextLine(mapOffset);
  return {
    map: JSON.parse(textOf(bytes.subarray(mapOffset + COMMENT.length, codeOffset))),
    code: textOf(bytes.subarray(codeOffset)),
  };
}

function headerOf(json: string): Readonly<Record<string, unknown>> {
  try {
    return { ...JSON.parse(json) };
  } catch {
    return {};
  }
}

function textOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}

function sha256(data: string | Uint8Array): string {
  return createHash('sha256').update(data).digest('hex');
}
