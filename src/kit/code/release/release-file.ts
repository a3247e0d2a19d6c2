import { createHash } from 'node:crypto';
import { AeronError } from '../../../platform/mod.ts';

/*
 * A release file is UTF-8 text:
 *
 *     // aeron-ts release <format> <SHA-256 of everything after this line, in hex>
 *     // {"name":"ledger","version":1}
 *     // {"sources":["src/ledger.ts"],"mappings":"..."}
 *     <a CommonJS module that exports the definition>
 *
 * The format names the rules by which the code runs. In format 1 it shares the globals, the time zone and the `Math` of its
 * thread. In format 2 it has its own: see `release-globals.ts`. If the second line has `"portableParseInt":true`, that includes
 * `parseInt`. `converted` and `rules` in that line do not affect how the code runs: see `release-rules.ts`.
 */
const FORMAT = 2;
const FIRST_LINE = /^\/\/ aeron-ts release (\d+) ([0-9a-f]{64})\n/;
const MAX_FIRST_LINE_LENGTH = 100;
const NEWLINE = 10;
const COMMENT = '// ';

export const MAX_RELEASE_LENGTH = 16 * 1024 ** 2;

/** A verified release file. */
export interface Release {
  /** 64 hexadecimal digits. */
  readonly hash: string;
  /** The rules by which the code runs. From format 2 on, results do not depend on the machine. */
  readonly format?: number;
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
  /** Whether `parseInt` gives the same results on every processor. */
  readonly portableParseInt?: true | undefined;
}

/** What the header says about the origin of a file. */
interface Origin {
  /** Set if its code was built for the other format. */
  readonly converted?: true | undefined;
}

/** @throws AeronError INVALID_RELEASE if it is too long */
export function packRelease({
  name,
  version,
  code,
  map = null,
  portableParseInt,
  format = FORMAT,
  converted,
}: Bundle & Origin & Pick<Release, 'name' | 'version' | 'format'>): Release {
  const header = { converted, name, version, portableParseInt };
  const body = [COMMENT + JSON.stringify(header), COMMENT + JSON.stringify(map), code].join('\n');
  return parseRelease(new TextEncoder().encode(`// aeron-ts release ${format} ${hashOf(format, body)}\n${body}`));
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
  if (line === undefined && /^\/\/ aeron-ts release .*\r\n/.test(textOf(bytes.subarray(0, MAX_FIRST_LINE_LENGTH)))) {
    throw invalid(
      "is damaged: its line endings were changed to CRLF; build it again, and for git add '*.release -text' to .gitattributes",
    );
  }
  if (line === undefined) {
    throw invalid('is not a release file, or is damaged; create one with `aeron build`');
  }
  if (format !== '1' && format !== `${FORMAT}`) {
    throw invalid(`has format ${format}, and this aeron-ts reads formats up to ${FORMAT}; upgrade aeron-ts`);
  }
  const body = bytes.subarray(line.length);
  if (hashOf(Number(format), body) !== hash) {
    throw invalid(`is damaged: its content does not match its hash ${hash}; copy or build it again`);
  }
  const { name, version } = headerOf(body);
  if (typeof name !== 'string' || typeof version !== 'number') {
    throw invalid('does not name its service and version; create it with `aeron build`');
  }
  return { hash, format: Number(format), name, version, bytes };
}

export function isConverted({ bytes }: Release): boolean {
  return headerOf(bytes.subarray(bytes.indexOf(NEWLINE) + 1))['converted'] === true;
}

export function bundleOf(release: Release): Bundle {
  const [, mapOffset, codeOffset] = lineOffsetsOf(release);
  return {
    map: JSON.parse(textOf(release.bytes.subarray(mapOffset + COMMENT.length, codeOffset))),
    ...codeOf(release),
  };
}

/** As `bundleOf`, without parsing the source map. */
export function codeOf(release: Release): Bundle {
  const { bytes } = release;
  const [headerOffset, , codeOffset] = lineOffsetsOf(release);
  return {
    code: textOf(bytes.subarray(codeOffset)),
    ...(headerOf(bytes.subarray(headerOffset))['portableParseInt'] === true && { portableParseInt: true }),
  };
}

function lineOffsetsOf({ bytes }: Release): [header: number, map: number, code: number] {
  const nextLine = (offset: number): number => bytes.indexOf(NEWLINE, offset) + 1;
  const mapOffset = nextLine(nextLine(0));
  return [nextLine(0), mapOffset, nextLine(mapOffset)];
}

function headerOf(body: Uint8Array): Readonly<Record<string, unknown>> {
  try {
    return { ...JSON.parse(textOf(body.subarray(COMMENT.length, body.indexOf(NEWLINE)))) };
  } catch {
    return {};
  }
}

function textOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}

/** Since format 2, the number of the format is hashed first. */
function hashOf(format: number, data: string | Uint8Array): string {
  return createHash('sha256')
    .update(format === 1 ? '' : `${format}`)
    .update(data)
    .digest('hex');
}
