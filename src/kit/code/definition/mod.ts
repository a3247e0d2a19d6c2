/**
 * # kit/code/definition
 *
 * Code that a program imports as a module. Unlike a release, it has no file hash and can change on disk, so a thread identifies
 * it by the text of its functions.
 */
export { hashOfDefinition } from './definition-hash.ts';
export { loadDefinition, thisThread } from './load-definition.ts';
export { type LoadedCode, loadedCode } from './loaded-code.ts';
export { type Outline, outlineOf } from './outline.ts';
