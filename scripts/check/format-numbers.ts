import { type SourceFile, withoutComments } from './imports.ts';

const TABLE = 'kit/encoding/log-format.ts';
/** It tells from `member-count` which version wrote a directory, and its layer cannot import the table. */
const OLD_FILES = 'launch/member/earlier-rules.ts';
/** The code that knows the log of the kit. Release files have formats of their own. */
const OF_LOGS: RegExp = /^(kit\/(?!code\/release\/|codecs\/)|cluster\/protocol\/member-count\.ts)/;
/** Elsewhere, these names show that a file deals with log formats. */
const MENTIONS_LOGS: RegExp = /\b(LogFormat|LogRules|ServiceCore|TrackedState|readMemberCount|writeMemberCount)\b/;

const FORMAT = String.raw`(?:\bformat|\b\w+Format|\b\w*FORMAT\w*)\b(?:\(\)|!)?`;
const NUMBER = String.raw`(?<![\w.$])\d+\b`;
const CONSTANT = String.raw`\b(?:FIRST|PREVIOUS|NEWEST)_FORMAT\b`;
const COMPARISON = String.raw`\s*(?:[<>]=?|[=!]==?)\s*`;
/** Up to the end of an argument, which may contain calls. */
const ARGUMENT = String.raw`(?:[^(),]|\((?:[^()]|\([^()]*\))*\))*`;
/** The functions that take a format, and the index of that parameter. */
const PARAMETERS: Readonly<Record<string, number>> = {
  'new ServiceCore': 3,
  'new TrackedState': 1,
  rulesOfFormat: 0,
  resolveRules: 0,
  useFormat: 0,
  'messages\\.useFormat': 1,
  '\\.format': 0,
};

const PATTERNS: readonly RegExp[] = [
  `${FORMAT}${COMPARISON}${NUMBER}`,
  `${NUMBER}${COMPARISON}[\\w.#]*?${FORMAT}`,
  `(?<!=)${COMPARISON}${CONSTANT}|${CONSTANT}${COMPARISON}`,
  // Constants, fields, defaults and arithmetic
  `${FORMAT}(?:\\??: \\w+)?\\s*(?:[=:+-]|\\?\\?=?|\\|\\|)\\s*${NUMBER}`,
  `${NUMBER} as LogFormat`,
  `switch \\([\\w.#]*?${FORMAT}\\) \\{\\s*case ${NUMBER}`,
  ...Object.entries(PARAMETERS).map(([name, index]) => `${name}\\((?:${ARGUMENT},){${index}}\\s*${NUMBER}`),
].map((source) => new RegExp(source, 'g'));

/** Finds the numbers of log formats, and comparisons with their constants, outside the table of rules. */
export function strayFormatNumbers(files: readonly SourceFile[]): string[] {
  return files
    .filter(
      ({ path, text }) => path !== TABLE && path !== OLD_FILES && (OF_LOGS.test(path) || MENTIONS_LOGS.test(text)),
    )
    .flatMap(({ path, text }) => {
      const code = withoutComments(text);
      return PATTERNS.flatMap((pattern) => code.match(pattern) ?? []).map(
        (found) =>
          `${path}: has \`${found.replace(/\s+/g, ' ').trim()}\`; name the rule in ${TABLE}, and test \`rules.itsName\``,
      );
    });
}
