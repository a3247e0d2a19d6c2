import { defaultPlatform, type Platform } from '../../platform/mod.ts';
import { findCredentials, loadKeyring } from '../../protocol/internal.ts';
import { type Release, ReleaseStore } from '../code/release/mod.ts';
import { readServiceNote } from '../host/mod.ts';

/** Tells the thread of a service which code it may run. */
export interface ReleasePolicy {
  /** The credentials of the member or standby; by default AERON_CREDENTIALS. */
  readonly credentials?: string | undefined;
  /** Set for a tool that replays a directory at the request of its user. */
  readonly isTool?: boolean;
  /** The module or release file that the program was given. */
  readonly program?: string | undefined;
}

export function releaseStoreOf(
  { credentials, isTool, program }: ReleasePolicy,
  own?: Release,
  platform = defaultPlatform(),
): ReleaseStore {
  const isEnforced = isTool ? undefined : watchEnforcement(findCredentials(credentials, platform), platform);
  const trustsLog = isEnforced ?? ((directory: string) => !readServiceNote(directory, platform)?.isUnsecured);
  return new ReleaseStore(platform.files, { own, program, trustsLog });
}

/** Like the driver, it follows changes of the key file, and keeps the last valid one. */
function watchEnforcement(source: string | undefined, platform: Platform): () => boolean {
  let isEnforced = false;
  const read = () => {
    try {
      isEnforced = source !== undefined && !loadKeyring(source, platform).allowsPlaintext;
    } catch {
      // The driver reports the invalid file.
    }
    return isEnforced;
  };
  read();
  return read;
}
