import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../agrona/internal.ts';
import { loadRelease, parseRelease } from '../../kit/code/release/mod.ts';
import { failure } from '../program.ts';
import type { Usage } from './load-check.ts';
import type { Manifest } from './manifest.ts';

/** What starts a ClusteredService without the kit. */
const PLAIN_LAUNCHERS: readonly string[] = ['serveMember', 'ClusterNode', 'ClusteredServiceContainer'];

/**
 * Finds the release with which the member starts, and loads it.
 * @param paths those of the user's own files in the folder
 */
export function describeMember(
  { imports, releases }: Usage,
  folder: string,
  paths: Iterable<string>,
  report: (text: string) => void,
): Manifest {
  const servesKit = imports.has('serve');
  if (!servesKit && PLAIN_LAUNCHERS.some((name) => imports.has(name))) {
    return { release: undefined, isKit: false };
  }
  const all = [...paths].filter((path) => path.endsWith('.release')).sort();
  const names = [...releases].map((each) => each.replace(/^(\.{0,2}\/)+/, '')).filter((each) => /^\w/.test(each));
  const named = all.filter((path) => names.some((name) => `/${path}`.endsWith(`/${name}`)));
  const candidates = named.length > 0 ? named : all.filter((path) => path.startsWith('build/'));
  if (candidates.length > 1) {
    report(
      `WARNING: cannot tell whether the member starts with ${candidates.join(' or ')}, so its release is not checked. Keep only one in build/`,
    );
    return { release: undefined, isKit: true };
  }
  const [release] = candidates;
  if (release === undefined) {
    return { release, isKit: servesKit };
  }
  try {
    loadRelease(parseRelease(readFileSync(join(folder, release)), release));
  } catch (cause) {
    throw failure(`the member would not start: ${messageOf(cause)}. Build it again: npx aeron build --out ${release}`, {
      cause,
    });
  }
  return { release, isKit: true };
}
