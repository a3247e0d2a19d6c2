import { bundleOf, type Release } from './release-file.ts';
import { SourceLines } from './source-lines.ts';

/** Returns the words in the code of a release, apart from its libraries. */
export function ownWordsOf(release: Release): ReadonlySet<string> {
  const { code, map } = bundleOf(release);
  const lines = map && new SourceLines(map);
  const words = new Set<string>();
  for (const [line, text] of code.split('\n').entries()) {
    for (const { 0: word, index } of text.matchAll(/[\w$]+/g)) {
      if (!words.has(word) && (!lines || lines.find(line + 1, index + 1)?.includes('/node_modules/') === false)) {
        words.add(word);
      }
    }
  }
  return words;
}
