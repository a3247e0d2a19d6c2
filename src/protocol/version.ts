import { SemanticVersion } from '../agrona/internal.ts';

/** The release of Aeron whose protocols, file formats and defaults this package implements, as a number. */
export const AERON_SEMANTIC_VERSION: number = SemanticVersion.compose(1, 52, 2);

/** The release of Aeron whose protocols, file formats and defaults this package implements: 'major.minor.patch'. */
export const AERON_VERSION: string = SemanticVersion.format(AERON_SEMANTIC_VERSION);

const OWN_COMMIT = 'commit=aeron-ts';

/** Version text in the labels of components' counters. Upstream's ends with the hash of a commit. */
export const VERSION_INFO: string = `version=${AERON_VERSION} ${OWN_COMMIT}`;

/** Whether a counter's label ends with the `VERSION_INFO` of any version of this package. */
export function isOwnLabel(label: string): boolean {
  return label.endsWith(OWN_COMMIT);
}
