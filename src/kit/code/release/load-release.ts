import { compileFunction, createContext, runInContext } from 'node:vm';
import { messageOf } from '../../../agrona/internal.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import { AeronError } from '../../../platform/mod.ts';
import { type AnyService, firstNewest } from '../../definition/mod.ts';
import { requireFromHost } from './host-modules.ts';
import { type Bundle, bundleOf, type Release } from './release-file.ts';
import { SourceLines } from './source-lines.ts';

const LOAD_TIMEOUT_MS = 5000;

/** Node.js can limit the time of a script, but not of a function. So a script in this context calls the function. */
let timedContext: { action?: (() => void) | undefined } | undefined;

/**
 * Runs a release and returns its definition. Each call creates a new instance, which unlike an imported module can be garbage
 * collected.
 * @throws AeronError RELEASE_LOAD_FAILED if the code throws, exceeds the timeout, or does not export its service
 */
export function loadRelease(release: Release, timeoutMs = LOAD_TIMEOUT_MS): AnyService {
  const { hash, name, version } = release;
  try {
    const services = unguarded(runBundle, bundleOf(release), timeoutMs);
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
export function runBundle({ code, map }: Bundle, timeoutMs = LOAD_TIMEOUT_MS): AnyService[] {
  const lines = map ? unguarded(() => new SourceLines(map)) : undefined;
  const module = { exports: {} };
  const run = compileFunction(code, ['module', 'exports', 'require'], { filename: lines?.filename ?? 'release' });
  withTimeout(() => run(module, module.exports, requireFromHost), timeoutMs);
  const services = [...new Set([module.exports, ...Object.values(module.exports)])].filter(isService);
  for (const { state } of services) {
    lines?.keepWhile(state);
  }
  return services;
}

function isService(value: unknown): value is AnyService {
  return typeof value === 'object' && value !== null && ['state', 'commands', 'limits'].every((key) => key in value);
}

function withTimeout(action: () => void, timeoutMs: number): void {
  // V8 keeps the targets of WeakRefs until a microtask checkpoint. The thread of a member reaches none but this one.
  timedContext ??= createContext({}, { microtaskMode: 'afterEvaluate' });
  timedContext.action = action;
  try {
    runInContext('action()', timedContext, { timeout: timeoutMs, displayErrors: false });
  } catch (error) {
    if ((error as NodeJS.ErrnoException | undefined)?.code === 'ERR_SCRIPT_EXECUTION_TIMEOUT') {
      throw new Error(`it was still loading after ${timeoutMs} ms; look for an endless loop outside the handlers`);
    }
    throw error;
  } finally {
    timedContext.action = undefined;
  }
}
