import { existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { filesBelow } from './imports.ts';

/**
 * Words and phrases that make a text hard to read for people who do not know the project, and what to write instead.
 * Add those that you stumble over, and replace them everywhere.
 */
const WORDS: ReadonlyArray<readonly [pattern: RegExp, instead: string]> = [
  [
    /(?<!\b(?:falls?|fell|fallen|falling|lags?|lagged|lagging|left) (?:far |too far |\d+ bytes )?|bytes )\bbehind\b/gi,
    '"after", "beyond"',
  ],
  [/\b(?:he|him|his|himself|she|her|hers)\b/gi, '"it", "its"; a person is "they"'],
  [/\btime-outs?\b/gi, '"timeout"'],
  [/\bcatalogues?\b/gi, '"catalog"'],
  [/\bsigns? of life\b/gi, '"heartbeat"'],
  [/\banew\b/gi, '"again"'],
  [/\bthe own\b/gi, '"its own"'],
  [/\bhow (?:it|they) (?:is|are) called\b/gi, '"what it is called", "its name"'],
  [/\bwithout a look\b/gi, '"without looking"'],
  [/\bnot for free\b/gi, '"not free"'],
  [/\bforbids? to\b/gi, '"does not allow"'],
  [/\bmust not want\b/gi, 'what is not allowed'],
  [/\bthat there are not\b/gi, '"that do not exist"'],
  [/\b(?:tells?|told|telling) of\b/gi, '"reports", "announces"'],
  [/\bgo(?:es)? on with\b/gi, '"continues with"'],
  [/\bwhoever\b/gi, '"the caller", "a client", or who else is meant'],
  [/\bhow ?manyeth\b/gi, '"number", "index"'],
  [/\blets? go of\b/gi, '"releases"'],
  [/\bso many (?:bytes|ns|ms)\b/gi, 'the name of the number'],
  [/\b(?:bytes|messages|seeds|times) a (?:second|minute|round|call|turn)\b/gi, '"per second", "per call"'],
  [/\bgives? up the lead\b|\bstands? back\b/gi, '"steps down"'],
  [
    /\bfrom (?:the \w+|its \w+ \w+|an? \w+|`[^`]+`) on(?=[,.;:)]| at which| that\b)/g,
    '"starting at", "starting with", "since"',
  ],
  [/(?:\/\*\*|@param \w+) the most \w+s\b/gi, '"the maximum number of"'],
  [/\bthe begin\b/gi, '"the beginning"'],
  [/\bnobody (?:needs|subscribes)\b|\bnobody uses \S+ any ?more\b/gi, '"no longer used", "without a subscriber"'],
  [/(?<!\bthere )\b(?:is|are) no (?:error|failure|file|number|option|multiple|power)s?\b/gi, '"is not a"'],
  [/\b(?:is|are|was|were|been) given up\b/gi, '"is cancelled", "is abandoned"'],
  [/\b(?:has|have) read so far\b/gi, '"has read up to that position"'],
  [
    /\/\*\* (?:Of|Also|So|That|For|To|With|Without|As|Not|Then|Too)\b/g,
    'a doc comment that is a sentence, or names the thing',
  ],
];

const PLACES = [
  'src',
  'test',
  'samples',
  'scripts',
  'playground',
  'schemas',
  'docs',
  'README.md',
  'CHANGELOG.md',
  'SECURITY.md',
];
/**
 * Fixtures come from upstream, codecs are generated from the schemas. This list and CONTRIBUTING.md quote the words.
 */
const LEFT_OUT =
  /\/(?:fixtures|generated[^/]*|[\w-]*codecs)\/|^test\/earlier\/[0-9a-f]{8}\/|^(?:test\/)?scripts\/words/;

/** Places where the project's texts use words of the list, as `path:line: "word": write ...`. */
export function wordsToMend(root: string): string[] {
  return PLACES.filter((place) => existsSync(join(root, place)))
    .flatMap((place) => filesBelow(join(root, place)))
    .filter((file) => /\.(?:tsx?|md|xml|txt|html|css)$/.test(file))
    .map((file) => relative(root, file))
    .filter((path) => !LEFT_OUT.test(path))
    .flatMap((path) => wordsIn(path, readFileSync(join(root, path), 'utf8')));
}

function wordsIn(path: string, text: string): string[] {
  return text
    .split('\n')
    .flatMap((line, index) =>
      WORDS.flatMap(([pattern, instead]) =>
        [...line.matchAll(pattern)].map(([word]) => `${path}:${index + 1}: "${word}": write ${instead}`),
      ),
    );
}
