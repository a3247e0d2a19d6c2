import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const MANIFEST = 'artifact.json';

export interface Manifest {
  /** The release with which the member starts, relative to the artifact. */
  readonly release: string | undefined;
  /** Whether the member serves a kit service. Any other service would get the kit's queries as messages in its log. */
  readonly isKit: boolean;
}

/** @param folder an unpacked artifact */
export function readManifest(folder: string): Manifest {
  const { release, isKit } = JSON.parse(readFileSync(join(folder, MANIFEST), 'utf8'));
  return { release, isKit };
}
