import { AeronError, type Platform } from '../../platform/mod.ts';
import { moduleUrl } from '../../threads/mod.ts';
import { loadDefinition } from '../code/definition/mod.ts';
import { adoptedIn, isReleaseFile, loadRelease, ReleaseStore, readRelease } from '../code/release/mod.ts';
import { type AnyService, defineService, versionsOf } from '../definition/mod.ts';
import { hashOfModule, readServiceNote } from '../host/mod.ts';
import { MemberLog } from './member-log.ts';
import type { Source } from './results.ts';
import { StoredReleases } from './stored-releases.ts';
import { Values } from './values.ts';

/** Replays run with a low priority. */
const LOAD_MS = 120_000;

/** A version of a service, loaded into this thread. */
export interface Code {
  readonly service: AnyService;
  /** The URL of its module. */
  readonly module: string;
  /** Missing in code that stays in use when the log switches to a release. */
  readonly releases?: ReleaseStore | undefined;
  /** Set if `service` is a placeholder for the code before the first release: the error for log that needs that code. */
  readonly absence?: AeronError;
  /** Whether the member ran it with the determinism guard, which makes some handlers fail. */
  readonly determinismGuard: boolean;
  /** Reads its values as the question has asked for. */
  readonly values: Values;
  /** Sentences that say why this may not be the code that the member ran. */
  readonly warnings: readonly string[];
}

/** Returns the URL of the module that was given, or else of the one that `serve` has noted. */
export function moduleOf({ directory, module }: Source, platform: Platform): string | undefined {
  const path = module ?? adoptedIn(directory, platform.files);
  return path === undefined ? readServiceNote(directory, platform)?.module : moduleUrl(path);
}

/** Returns the hash of the release that is active at the end of a log. Runs no code. */
export function releaseIn(directory: string, platform: Platform): string | undefined {
  using log = new MemberLog(platform, directory);
  return storedIn(log)?.active;
}

/**
 * Reads the log instead of a damaged or missing snapshot. A replay reports other faults better, and may not need the faulty part.
 * @throws AeronError DAMAGED_LOG or INVALID_SNAPSHOT if damage may conceal the latest release, which decides what is hidden
 */
function storedIn(log: MemberLog, skipped = 0): StoredReleases | undefined {
  try {
    return new StoredReleases(log.files, log.last.position, skipped);
  } catch (error) {
    const isMissing = AeronError.hasCode(error, 'MISSING_SEGMENT') || AeronError.hasCode(error, 'ENOENT');
    const isInvalid = AeronError.hasCode(error, 'INVALID_SNAPSHOT');
    const hasEarlierStart = (log.snapshots.at(-1 - skipped)?.position ?? 0) > log.first.position;
    if ((isMissing || isInvalid) && hasEarlierStart) {
      return storedIn(log, skipped + 1);
    }
    if (isInvalid) {
      throw error;
    }
    if (isMissing || AeronError.hasCode(error, 'DAMAGED_RECORDING')) {
      throw log.unreadable(log.first.position, error);
    }
    return undefined;
  }
}

/**
 * Loads the code that wrote a log: its releases, and the module for the entries before them.
 * @throws AeronError CONFIGURATION; as `ReleaseStore.load`
 */
export async function loadCode(source: Source, log: MemberLog): Promise<Code> {
  const { platform, directory } = log;
  const note = readServiceNote(directory, platform);
  const values = new Values([], source.withData);
  const releases = new ReleaseStore(platform.files, {
    program: moduleOf(source, platform),
    isProgramOnly: source.module !== undefined,
    trustsLog: () => !note?.isUnsecured,
    onLoad: (service) => values.add(service),
  });
  const stored = source.module === undefined ? storedIn(log) : undefined;
  // What the latest release hides is hidden in earlier calls too.
  const latest =
    stored?.active && releases.load(stored.active, stored.files.get(stored.active)?.bytes, directory, LOAD_MS);
  try {
    const code = await loadModule(source, platform, true);
    values.add(code.values);
    const warnings = code.warnings.map((each) => (latest ? `For calls before the first release: ${each}` : each));
    return { ...code, values, releases, warnings };
  } catch (error) {
    if (!latest) {
      throw error;
    }
    const service = defineService({ name: latest.name, state: () => ({}), commands: {} }) as AnyService;
    const absence = new AeronError(
      'OTHER_VERSION',
      `this part of the log is from before the first release of service '${latest.name}'; give the module that wrote it with --service`,
      { cause: error },
    );
    return {
      service,
      module: '',
      determinismGuard: note?.determinismGuard ?? true,
      values,
      releases,
      absence,
      warnings: [],
    };
  }
}

/** Loads one module or release. @throws AeronError CONFIGURATION */
export async function loadModule(source: Source, platform: Platform, asDefinition = false): Promise<Code> {
  const module = moduleOf(source, platform);
  if (module === undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `${source.directory} does not say where the code of its service is, because it is not the directory of a member that was ` +
        'served with the option module. Name the module that exports the definition with --service <module.ts>. For a service ' +
        'that is not one of aeron-ts/kit, use `aeron history --messages`',
    );
  }
  const note = readServiceNote(source.directory, platform);
  const origin =
    source.module === undefined ? `the module of ${source.directory} (--service names another),` : 'module';
  const service = isReleaseFile(module)
    ? loadRelease(readRelease(module, platform.files), { timeoutMs: LOAD_MS, asDefinition })
    : await loadDefinition(module, note?.name, origin);
  const isChanged =
    module === note?.module && note.moduleHash !== undefined && note.moduleHash !== hashOfModule(module, platform);
  const warning =
    `${module} has changed since the member was last started, so a replay may not show what really happened. Name a copy of the ` +
    'file as it was then with --service.';
  return {
    service,
    module,
    determinismGuard: note?.determinismGuard ?? true,
    values: new Values(versionsOf(service), source.withData),
    warnings: isChanged ? [warning] : [],
  };
}
