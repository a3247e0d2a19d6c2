import { createRequire } from 'node:module';
import { unguarded } from '../../../platform/guard/mod.ts';
import { AeronError } from '../../../platform/mod.ts';
import {
  CallError,
  definePart,
  defineService,
  effect,
  mergeParts,
  Rejection,
  topic,
  topicCursor,
  user,
} from '../../definition/mod.ts';

/** What a release can import from aeron-ts. Stored releases depend on these names, so none may ever be removed. */
export const PACKAGE_MODULES: ReadonlyMap<string, object> = new Map<string, object>([
  ['aeron-ts', Object.freeze({ AeronError, unguarded })],
  [
    'aeron-ts/kit',
    Object.freeze({ CallError, definePart, defineService, effect, mergeParts, Rejection, topic, topicCursor, user }),
  ],
]);

/** The modules of Node.js that a release can import: those that compute without I/O. */
export const NODE_MODULES: ReadonlySet<string> = new Set(
  'assert assert/strict buffer crypto events path path/posix querystring string_decoder url util util/types zlib'
    .split(' ')
    .map((name) => `node:${name}`),
);

/** The `require` of a release. */
export function requireFromHost(specifier: string): unknown {
  const module = NODE_MODULES.has(specifier) ? unguarded(requireBuiltin, specifier) : PACKAGE_MODULES.get(specifier);
  if (module === undefined) {
    throw new Error(`'${specifier}' is not part of the release, which cannot load files, addons or I/O modules`);
  }
  return module;
}

function requireBuiltin(specifier: string): unknown {
  return createRequire('/')(specifier);
}
