import { createRequire } from 'node:module';
import { unguarded, unguardedWork } from '../../../platform/guard/mod.ts';
import { AeronError } from '../../../platform/mod.ts';
import {
  CallError,
  definePart,
  defineService,
  effect,
  mergeParts,
  Rejection,
  tableTopic,
  topic,
  topicCursor,
  user,
} from '../../definition/mod.ts';
import { each, table } from '../../table/mod.ts';

/** What a release can import from aeron-ts. Stored releases depend on these names, so none may ever be removed. */
export const PACKAGE_MODULES: ReadonlyMap<string, object> = new Map<string, object>([
  ['aeron-ts', Object.freeze({ AeronError, unguarded: unguardedWork })],
  [
    'aeron-ts/kit',
    Object.freeze({
      CallError,
      definePart,
      defineService,
      each,
      effect,
      mergeParts,
      Rejection,
      table,
      tableTopic,
      topic,
      topicCursor,
      user,
    }),
  ],
]);

/** The modules of Node.js that a release can import: those that compute without I/O. */
export const NODE_MODULES: ReadonlySet<string> = new Set(
  'assert assert/strict buffer crypto events path path/posix querystring string_decoder url util util/types zlib'
    .split(' ')
    .map((name) => `node:${name}`),
);

/** What libraries ask while they load, in order to format their output. */
const CONSTANTS = new Map<string, unknown>([
  ['tty.isatty', () => false],
  ['os.EOL', '\n'],
]);

const MAX_WARNINGS = 20;
const missingFiles = new Set<string>();

/** The `require` of format 1. */
export function requireFromHost(specifier: string): unknown {
  const module = NODE_MODULES.has(specifier) ? unguarded(requireBuiltin, specifier) : PACKAGE_MODULES.get(specifier);
  if (module === undefined) {
    unguarded(warnIfFile, specifier);
    throw new Error(`'${specifier}' is not part of the release, which cannot load files, addons or I/O modules`);
  }
  return module;
}

/** The `require` of format 2. Libraries may import any module of Node.js, and fail only when they use it. */
export function requireOrStub(specifier: string): unknown {
  if (specifier === 'node:process') {
    return process;
  }
  const isStubbed = specifier.startsWith('node:') && !NODE_MODULES.has(specifier);
  return isStubbed ? stubOf(specifier.slice('node:'.length)) : requireFromHost(specifier);
}

/** A function that throws. Each of its properties is another one, also for the copy that a bundler makes of a module. */
function stubOf(path: string): unknown {
  function stub(): never {
    throw new AeronError(
      'NOT_DETERMINISTIC',
      `a library has called ${path}(), which a release cannot use; move that work to an effect or a client. To log, use ctx.log`,
    );
  }
  const get = (target: object, key: string | symbol): unknown =>
    typeof key === 'symbol' || key in target || key === '__esModule' || key === 'then'
      ? Reflect.get(target, key)
      : (CONSTANTS.get(`${path}.${key}`) ?? stubOf(`${path}.${key}`));
  return Object.setPrototypeOf(stub, new Proxy(Function.prototype, { get }));
}

/** A library may catch the error and carry on with a default, as moment does for a locale. */
function warnIfFile(specifier: string): void {
  if (/^\.\.?\//.test(specifier) && !missingFiles.has(specifier) && missingFiles.size < MAX_WARNINGS) {
    missingFiles.add(specifier);
    console.warn(
      `a release has required '${specifier}', which is not part of it; if that file exists, import it in the service`,
    );
  }
}

function requireBuiltin(specifier: string): unknown {
  // A log must replay with the same results on Windows.
  return createRequire('/')(specifier === 'node:path' ? 'node:path/posix' : specifier);
}
