import { AeronError } from '../../../platform/mod.ts';
import { type Bundle, bundleOf, codeOf, originOf, packRelease, type Release } from './release-file.ts';
import { COMPILE, POWER } from './release-globals.ts';

/**
 * The rules by which the code of a release runs. A cluster keeps its rules until somebody asks for others.
 *
 *     1   the cluster's time zone, the `Math` of Node.js, shared globals    file format 1
 *     2   UTC, a software `Math`, globals of its own                        file format 2
 *     3   as 2, with the same `parseInt` on every processor                 file format 2, `portableParseInt`
 */
export type Rules = 1 | 2 | 3;

export const NEWEST_RULES: Rules = 3;
const ALL_RULES: readonly Rules[] = [1, 2, 3];

/**
 * One line that lets code that was built for format 2 run in format 1, also in earlier versions of aeron-ts. There, all code is
 * strict. The text of a function, which libraries compile again, refers to two helpers of esbuild.
 */
const PRELUDE =
  `"use strict";var ${POWER}=(a,b)=>a**b;function ${COMPILE}(...a){return Function("__pow","__name","return "+Function(...a))` +
  `(${POWER},(f,value)=>Object.defineProperty(f,"name",{value}))}\n`;

/** @throws AeronError CONFIGURATION */
export function checkRules(rules: number | undefined): Rules | undefined {
  if (rules !== undefined && !ALL_RULES.includes(rules as Rules)) {
    throw new AeronError(
      'CONFIGURATION',
      `option rules (--rules) = ${rules} must be from 1 to ${NEWEST_RULES}; omit it to keep the rules of the cluster`,
    );
  }
  return rules as Rules | undefined;
}

/** Code without `parseInt` runs the same by rules 2 and 3, and counts as having the newer ones. */
export function rulesOf(release: Release): Rules {
  if (release.format === 1) {
    return 1;
  }
  const { code, portableParseInt } = codeOf(release);
  return askedIn(release) === 2 || (!portableParseInt && code.includes('parseInt')) ? 2 : 3;
}

/**
 * Returns the rules by which a release is to run in a cluster that has `active` ones.
 * @param wasActive whether the cluster has run this file before. Going back to it is a rollback, which includes its older rules.
 */
export function rulesFor(release: Release, active: Rules, wasActive: boolean): Rules {
  return askedIn(release) ?? (wasActive ? (Math.min(rulesOf(release), active) as Rules) : active);
}

/** Returns a file with the same program and these rules. Equal arguments give equal bytes. @throws AeronError INVALID_RELEASE */
export function withRules(release: Release, rules: Rules): Release {
  return rulesOf(release) === rules ? release : repacked(release, rules, undefined);
}

/** Returns a file that has these rules, and makes a cluster adopt them. @throws AeronError INVALID_RELEASE */
export function askingFor(release: Release, rules: Rules): Release {
  return repacked(release, rules, rules);
}

/** Returns the files as which a cluster may run a release. */
export function variantsOf(release: Release): Release[] {
  return ALL_RULES.map((rules) => withRules(release, rules));
}

/** Returns the code of a release as it was built, and the format for which that was. */
export function builtBundleOf(release: Release): Required<Pick<Bundle, 'code' | 'map'>> & { readonly format: number } {
  const { code, map = null } = bundleOf(release);
  if (!originOf(release).converted) {
    return { code, map, format: release.format! };
  }
  return release.format === 1
    ? { code: code.slice(code.indexOf('\n') + 1), map: map && { ...map, mappings: map.mappings.slice(1) }, format: 2 }
    : { code, map, format: 1 };
}

function askedIn(release: Release): Rules | undefined {
  const { rules } = originOf(release);
  return ALL_RULES.find((each) => each === rules);
}

function repacked(release: Release, rules: Rules, asked: Rules | undefined): Release {
  const { code, map, format: builtFor } = builtBundleOf(release);
  const format = rules === 1 ? 1 : 2;
  const converted = format !== builtFor || undefined;
  const portableParseInt = (rules === 3 && code.includes('parseInt')) || undefined;
  const bundle: Bundle =
    converted && format === 1
      ? { code: PRELUDE + code, map: map && { ...map, mappings: `;${map.mappings}` } }
      : { code, map, portableParseInt };
  return packRelease({ ...bundle, name: release.name, version: release.version, format, converted, rules: asked });
}
