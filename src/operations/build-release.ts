import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { messageOf } from '../agrona/internal.ts';
import { type Bundle, packRelease, type Release, runBundle } from '../kit/code/release/mod.ts';
import { type AnyService, checkNames, versionsOf } from '../kit/definition/mod.ts';
import { guardedLoad, installGuard } from '../platform/guard/mod.ts';
import { AeronError } from '../platform/mod.ts';
import { requireNode, storedPathOf } from '../platform/native/internal.ts';
import { bundleService } from './bundle-service.ts';
import { errorAt } from './run-esbuild.ts';

/** A frame with a relative path, which only frames of a release have. */
const SOURCE_FRAME = /^ +at (?:.* \()?([^/(:][^(:]*):(\d+):(\d+)\)?$/gm;

export interface BuildOptions {
  /** The name of the service, if the module exports several. */
  readonly name?: string | undefined;
  /** Called with the absolute path of each source file before it is read, even if the build then fails. */
  readonly onFile?: (path: string) => void;
}

export interface BuiltRelease {
  readonly release: Release;
  /** The definition, as loaded from the release. */
  readonly service: AnyService;
}

/**
 * Bundles the TypeScript or JavaScript module that exports a definition into a release, and checks that it loads. Does not check
 * types. Requires the package esbuild.
 * @throws AeronError BUILD_FAILED with the source line; INVALID_RELEASE if the result is too long; CONFIGURATION for an unknown option
 */
export async function buildRelease(entry: string, options: BuildOptions = {}): Promise<BuiltRelease> {
  requireNode('buildRelease');
  checkNames('buildRelease', options, { name: true, onFile: true });
  const { name, onFile } = options;
  if (!statSync(entry, { throwIfNoEntry: false })?.isFile()) {
    throw new AeronError('BUILD_FAILED', `${entry} is not a file; name the module that exports the service`);
  }
  const path = storedPathOf(entry);
  const root = packageRootOf(dirname(path)) ?? dirname(path);
  const bundle = await bundleService(path, root, onFile);
  const service = selectService(loadGuarded(bundle, entry, root), entry, name);
  return { release: packRelease({ ...bundle, name: service.name, version: service.version }), service };
}

/** Returns the nearest directory with a package.json, starting at an absolute path. */
export function packageRootOf(directory: string): string | undefined {
  if (existsSync(join(directory, 'package.json'))) {
    return directory;
  }
  return directory === dirname(directory) ? undefined : packageRootOf(dirname(directory));
}

/** A constant taken from the clock or the environment would make one release behave differently each time it is loaded. */
function loadGuarded(bundle: Bundle, entry: string, root: string): AnyService[] {
  const uninstall = installGuard();
  try {
    return guardedLoad('the module', () => runBundle(bundle));
  } catch (cause) {
    throw new AeronError('BUILD_FAILED', describeLoadError(cause, entry, root));
  } finally {
    uninstall();
  }
}

function describeLoadError(error: unknown, entry: string, root: string): string {
  const message = AeronError.hasCode(error, 'NOT_DETERMINISTIC') ? describeRefusal(error.message) : messageOf(error);
  for (const [, file, line, column] of String(error instanceof Error && error.stack).matchAll(SOURCE_FRAME)) {
    if (existsSync(join(root, file!)) && !file!.includes('node_modules/')) {
      const source = readFileSync(join(root, file!), 'utf8').split(/\r?\n/)[Number(line) - 1] ?? '';
      return errorAt(file!, Number(line), Number(column), message, source);
    }
  }
  return `${entry} failed to load: ${message}`;
}

function describeRefusal(message: string): string {
  const [call, rest] = message.split(' in the module');
  if (rest === undefined) {
    return message;
  }
  const advice = /^, by [^,]*node_modules/.test(rest)
    ? 'A release cannot contain this library: log with ctx.log, and move other work to an effect or a client'
    : 'Use a constant, or pass the value to a command';
  return `${call} while the service was loading, so members and replays would differ. ${advice}`;
}

function selectService(exported: readonly AnyService[], entry: string, name: string | undefined): AnyService {
  const earlier = new Set(exported.flatMap((service) => versionsOf(service).slice(1)));
  const candidates = exported.filter((service) => !earlier.has(service) && service.name === (name ?? service.name));
  if (candidates.length === 1) {
    return candidates[0]!;
  }
  throw new AeronError(
    'BUILD_FAILED',
    candidates.length === 0
      ? `${entry} exports no service${name === undefined ? '' : ` named '${name}'`}; write export const service = defineService({ ... })`
      : `${entry} exports the services ${candidates.map((each) => `'${each.name}'`).join(', ')}; export only one, or select one with --name`,
  );
}
