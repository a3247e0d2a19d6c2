import { compileFunction } from 'node:vm';
import { messageOf } from '../../../agrona/internal.ts';
import { assignScope, enterScope, type ReleaseScope, unguarded, whileLoading } from '../../../platform/guard/mod.ts';
import { AeronError } from '../../../platform/mod.ts';
import { debugging, isFollowingDebugger, runWithin } from '../../../threads/mod.ts';
import { type AnyService, firstNewest, versionsOf } from '../../definition/mod.ts';
import { BuiltinPatches } from './builtin-patches.ts';
import { debuggerMapOf } from './debugger-map.ts';
import { requireFromHost, requireOrStub } from './host-modules.ts';
import { portableParseInt } from './portable-parse-int.ts';
import { type Bundle, bundleOf, type Release } from './release-file.ts';
import { compileIn, newGlobals } from './release-globals.ts';
import { SourceLines } from './source-lines.ts';

const LOAD_TIMEOUT_MS = 5000;
const OPENING = 'function (module, exports, require) {\n';

type Body = (module: object, exports: object, require: (specifier: string) => unknown) => void;

interface LoadOptions {
  readonly timeoutMs?: number | undefined;
  /** Set to apply a log that the same code wrote as a definition: with the cluster's time zone, and the `Math` of this machine. */
  readonly asDefinition?: boolean;
}

/**
 * Runs a release and returns its definition. Each call creates a new instance, which unlike an imported module can be garbage
 * collected.
 * @throws AeronError RELEASE_LOAD_FAILED if the code throws, exceeds the timeout, or does not export its service
 */
export function loadRelease(release: Release, options: LoadOptions = {}): AnyService {
  const { hash, name, version } = release;
  try {
    const services = unguarded(runBundle, { ...release, ...bundleOf(release) }, options);
    const service = firstNewest(services.filter((each) => each.name === name && each.version === version));
    if (service === undefined) {
      throw new Error(`it does not export version ${version} of service '${name}'`);
    }
    return service;
  } catch (cause) {
    const message = `release ${hash.slice(0, 12)} failed to load: ${messageOf(cause)}`;
    throw new AeronError('RELEASE_LOAD_FAILED', message, { cause });
  }
}

/** Returns the definitions that a bundle exports. Throws what its code throws. */
export function runBundle(
  { code, map, format, portableParseInt: hasPortableParseInt }: Bundle & Pick<Release, 'format'>,
  { timeoutMs = LOAD_TIMEOUT_MS, asDefinition = false }: LoadOptions = {},
): AnyService[] {
  enterScope(undefined);
  // Debuggers disagree about a script with a line offset, so for them the opening line counts.
  const prefix = map && format !== 1 && isFollowingDebugger() ? OPENING : '';
  const comment = map && isFollowingDebugger() ? debuggerMapOf(code, map, debugging()?.root, prefix) : '';
  const lines = map
    ? unguarded(() => new SourceLines({ ...map, mappings: (prefix && ';') + map.mappings }))
    : undefined;
  const filename = lines?.filename ?? 'release';
  const module = { exports: {} };
  const patches = new BuiltinPatches();
  const run = (body: Body, require: (specifier: string) => unknown): void => {
    if (!runWithin(timeoutMs, () => body(module, module.exports, require))) {
      throw new Error(`it was still loading after ${timeoutMs} ms; look for an endless loop outside the handlers`);
    }
  };
  const runIsolated = (): void => {
    const globals = newGlobals(!asDefinition);
    patches.record(() => {
      if (hasPortableParseInt && !asDefinition) {
        globals['parseInt'] = Number.parseInt = portableParseInt;
      }
      const body = compileIn(globals, `${OPENING}${code}${comment}\n}`, filename, prefix ? 0 : -1);
      run(body as Body, requireOrStub);
    }, globals);
  };
  if (format === 1) {
    run(compileFunction(code + comment, ['module', 'exports', 'require'], { filename }) as Body, requireFromHost);
  } else {
    whileLoading(!asDefinition, runIsolated);
  }
  const scope: ReleaseScope = {
    isPortable: format !== 1 && !asDefinition,
    setPatched: patches.setPatched.bind(patches),
  };
  const services = [...new Set([module.exports, ...Object.values(module.exports)])].filter(isService);
  for (const service of services.flatMap(versionsOf)) {
    lines?.keepWhile(service.state);
    assignScope(service, scope);
  }
  return services;
}

function isService(value: unknown): value is AnyService {
  return typeof value === 'object' && value !== null && ['state', 'commands', 'limits'].every((key) => key in value);
}
