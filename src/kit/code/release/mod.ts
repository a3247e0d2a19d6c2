/**
 * # kit/code/release
 *
 * A release is the code of a service with all its imports, in one immutable file that is identified by its hash.
 *
 *     const release = parseRelease(bytes); // verifies the file, runs nothing
 *     const service = loadRelease(release);
 *
 * A release does not contain aeron-ts. It gets the functions that define a service from the program that loads it, and so keeps
 * working when aeron-ts is upgraded. Loading is no sandbox: a release has the privileges of its process.
 */
export { type Fingerprint, fingerprintOf, haveSameProgram } from './fingerprint.ts';
export { fingerprintInThread } from './fingerprint-in-thread.ts';
export { NODE_MODULES, PACKAGE_MODULES } from './host-modules.ts';
export { loadRelease, runBundle } from './load-release.ts';
export { ownWordsOf } from './own-words.ts';
export { type Bundle, MAX_RELEASE_LENGTH, packRelease, parseRelease, type Release } from './release-file.ts';
export { COMPILE, POWER } from './release-globals.ts';
export {
  CHANGE_OF_PARSE_INT,
  NEWEST_RULES,
  type Rules,
  rulesOf,
  variantsOf,
  withRules,
} from './release-rules.ts';
export {
  adoptedIn,
  isReleaseFile,
  keepRelease,
  keepRestored,
  ReleaseStore,
  readRelease,
  restoredIn,
} from './release-store.ts';
export { clearRestoreMark, hasRestoreMark, setRestoreMark } from './restore-mark.ts';
