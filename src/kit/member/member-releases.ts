import { defaultPlatform, type Platform } from '../../platform/mod.ts';
import { findCredentials, loadKeyring } from '../../protocol/internal.ts';
import { fingerprintInThread, type Release, ReleaseStore } from '../code/release/mod.ts';
import { type ReleaseSource, readServiceNote } from '../host/mod.ts';
import { type Fingerprinter, KnownPrograms } from './known-programs.ts';
import { MemberImage } from './member-image.ts';

/** Tells the thread of a service which code it may run. */
export interface ReleasePolicy {
  /** The credentials of the member or standby; by default AERON_CREDENTIALS. */
  readonly credentials?: string | undefined;
  /** Set for a tool that replays a directory at the request of its user. */
  readonly isTool?: boolean;
  readonly isStandby?: boolean;
  /** The module or release file that the program was given. */
  readonly program?: string | undefined;
}

export function releaseStoreOf(
  { credentials, isTool, isStandby, program }: ReleasePolicy,
  own?: Release,
  platform = defaultPlatform(),
  fingerprint: Fingerprinter = (release) => fingerprintInThread(release, () => platform.clock.nanoTime() / 1e6),
): ReleaseSource {
  const isEnforced = isTool ? undefined : watchEnforcement(findCredentials(credentials, platform), platform);
  const trustsLog = isEnforced ?? ((directory: string) => !readServiceNote(directory, platform)?.isUnsecured);
  const store = new ReleaseStore(platform.files, { own, program, isStandby, trustsLog });
  const programs = new KnownPrograms(store, fingerprint);
  const image = own && new MemberImage(own, store, programs, platform.files);
  return {
    image,
    trustsLog,
    runWithin: store.runWithin,
    keepProgram: (directory) => store.keepProgram(directory),
    load: (...given) => store.load(...given),
    describe(table, directory) {
      const hash = table.activations[0]?.hash;
      const rules = hash === undefined ? undefined : programs.rulesOf(hash, table, directory);
      return rules && { hash: hash!, rules, ...(image?.runsAs(hash!) && { image: own!.hash }) };
    },
  };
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
