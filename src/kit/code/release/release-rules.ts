import { type Bundle, bundleOf, codeOf, isConverted, packRelease, type Release } from './release-file.ts';
import { COMPILE, POWER } from './release-globals.ts';

/**
 * The rules by which the code of a release runs. A new release gets the newest, and a stored one keeps its own.
 *
 *     1   the cluster's time zone, the `Math` of Node.js, shared globals    file format 1
 *     2   UTC, a software `Math`, globals of its own                        file format 2
 *     3   as 2, with the same `parseInt` on every processor                 file format 2, `portableParseInt`
 */
export type Rules = 1 | 2 | 3;

export const NEWEST_RULES: Rules = 3;
const ALL_RULES: readonly Rules[] = [1, 2, 3];

/**
 * One line that lets code that was built for format 2 run in format 1. There, all code is
 * strict. The text of a function, which libraries compile again, refers to two helpers of esbuild.
 */
const PRELUDE =
  `"use strict";var ${POWER}=(a,b)=>a**b;function ${COMPILE}(...a){return Function("__pow","__name","return "+Function(...a))` +
  `(${POWER},(f,value)=>Object.defineProperty(f,"name",{value}))}\n`;

/** What a switch from rules 2 to rules 3 changes. */
export const CHANGE_OF_PARSE_INT: string =
  'This release changes the rules: beyond 2^53, parseInt rounds as on x64 from now on.';

/** Code without `parseInt` runs the same by rules 2 and 3, and counts as having the newer ones. */
export function rulesOf(release: Release): Rules {
  if (release.format === 1) {
    return 1;
  }
  const { code, portableParseInt } = codeOf(release);
  return !portableParseInt && code.includes('parseInt') ? 2 : 3;
}

/** Returns a file with the same program and these rules. Equal arguments give equal bytes. @throws AeronError INVALID_RELEASE */
export function withRules(release: Release, rules: Rules): Release {
  return rulesOf(release) === rules ? release : repacked(release, rules);
}

/** Returns the files as which a cluster may have stored a release. Up to 0.7.0, it was repacked with the rules of the cluster. */
export function variantsOf(release: Release): Release[] {
  return ALL_RULES.map((rules) => withRules(release, rules));
}

/** Returns the code of a release as it was built, and the format for which that was. */
export function builtBundleOf(release: Release): Required<Pick<Bundle, 'code' | 'map'>> & { readonly format: number } {
  const { code, map = null } = bundleOf(release);
  if (!isConverted(release)) {
    return { code, map, format: release.format! };
  }
  return release.format === 1
    ? { code: code.slice(code.indexOf('\n') + 1), map: map && { ...map, mappings: map.mappings.slice(1) }, format: 2 }
    : { code, map, format: 1 };
}

function repacked(release: Release, rules: Rules): Release {
  const { code, map, format: builtFor } = builtBundleOf(release);
  const format = rules === 1 ? 1 : 2;
  const converted = format !== builtFor || undefined;
  const portableParseInt = (rules === 3 && code.includes('parseInt')) || undefined;
  const bundle: Bundle =
    converted && format === 1
      ? { code: PRELUDE + code, map: map && { ...map, mappings: `;${map.mappings}` } }
      : { code, map, portableParseInt };
  return packRelease({ ...bundle, name: release.name, version: release.version, format, converted });
}
