import { AeronError, type CountersReader, defineOptions, Option } from '../../agrona/internal.ts';
import type { FileSystem } from '../../platform/mod.ts';
import { TRANSPORT_SECURITY_TYPE_ID } from '../status/aeron-counters.ts';

/** An empty file in the directory of an archive that last ran with credentials. Every member and standby has an archive. */
const MARKER = 'secured';

export const UNSECURED_OPTIONS = defineOptions({
  allowUnsecured: Option.boolean({
    property: 'aeron.allow.unsecured',
    default: false,
    description:
      'Start without credentials although the directory last ran with them. Anyone who reaches the ports can then read ' +
      'its data. Set it for one start only.',
  }),
});

export function isDriverSecured(counters: CountersReader): boolean {
  return counters.findAllocated((id) => counters.getCounterTypeId(id) === TRANSPORT_SECURITY_TYPE_ID) >= 0;
}

export function isMarkedSecured(files: FileSystem, archiveDir: string): boolean {
  return files.exists(`${archiveDir}/${MARKER}`);
}

/**
 * Records durably whether an archive runs with credentials.
 * @throws AeronError INVALID_CREDENTIALS if it has lost them
 */
export function recordSecurity(
  files: FileSystem,
  archiveDir: string,
  { isSecured, allowUnsecured }: { readonly isSecured: boolean; readonly allowUnsecured: boolean },
): void {
  if (isSecured === isMarkedSecured(files, archiveDir)) {
    return;
  }
  if (isSecured) {
    files.writeWhole(`${archiveDir}/${MARKER}`, new Uint8Array());
  } else if (allowUnsecured) {
    files.remove(`${archiveDir}/${MARKER}`);
  } else {
    throw missingCredentials(archiveDir);
  }
  files.syncDirectory(archiveDir);
}

export function missingCredentials(directory: string, reason = 'last ran with credentials'): AeronError {
  return new AeronError(
    'INVALID_CREDENTIALS',
    `${directory} ${reason}, but the option credentials (AERON_CREDENTIALS) is missing or empty. Set it to the key file. ` +
      'To run without encryption and authentication, start once with AERON_ALLOW_UNSECURED=true',
  );
}
