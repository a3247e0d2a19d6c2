import { AeronError, type Platform } from '../../platform/mod.ts';
import { moduleUrl } from '../../threads/mod.ts';
import { type AnyService, versionsOf } from '../definition/mod.ts';
import { hashOfModule, loadDefinition, readServiceNote } from '../host/mod.ts';
import type { Source } from './results.ts';
import { Values } from './values.ts';

/** A version of a service, loaded into this thread. */
export interface Code {
  readonly service: AnyService;
  /** The URL of its module. */
  readonly module: string;
  /** Whether the member ran it with the determinism guard, which makes some handlers fail. */
  readonly determinismGuard: boolean;
  /** Reads its values as the question has asked for. */
  readonly values: Values;
  /** Sentences that say why this may not be the code that the member ran. */
  readonly warnings: readonly string[];
}

/** Returns the URL of the module that was given, or else of the one that `serve` has noted. */
export function moduleOf({ directory, module }: Source, platform: Platform): string | undefined {
  return module === undefined ? readServiceNote(directory, platform)?.module : moduleUrl(module);
}

/** @throws AeronError CONFIGURATION */
export async function loadCode(source: Source, platform: Platform): Promise<Code> {
  const module = moduleOf(source, platform);
  if (module === undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `${source.directory} does not say where the code of its service is, because it is not the directory of a member that was ` +
        'served with the option module. Name the module that exports the definition with --service <module.js>. For a service ' +
        'that is not one of aeron-ts/kit, use `aeron history --messages`',
    );
  }
  const note = readServiceNote(source.directory, platform);
  const origin =
    source.module === undefined ? `the module of ${source.directory} (--service names another),` : 'module';
  const service = await loadDefinition(module, note?.name, origin);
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
