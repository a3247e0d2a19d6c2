import type { ClientMessage } from '../machine/client-messages.ts';
import type { Deploy, ReleaseStep } from '../machine/releases.ts';
import type { ServiceCore } from '../machine/service-core.ts';

/** What a log entry of the leader's service means for `Switch`. */
export type SwitchEvent =
  // Begins, continues or ends a deploy.
  | { readonly kind: 'step'; readonly step: ReleaseStep }
  | { readonly kind: 'pause'; readonly deploy: Deploy; readonly version?: undefined }
  | { readonly kind: 'pause'; readonly deploy?: undefined; readonly version: number }
  // Version 0 keeps the old code.
  | { readonly kind: 'resume'; readonly version: number };

/** Returns undefined for an entry that does not fit the phase: a new leader may append the entries of the last one again. */
export function switchEventOf(
  message: ClientMessage,
  { releases, pausedAt, rules }: ServiceCore,
): SwitchEvent | undefined {
  if (message.kind === 'prepareVersion' && !releases.active && !releases.prepared) {
    return { kind: 'pause', version: message.version };
  }
  if (message.kind === 'useVersion' && message.preparedAt === pausedAt) {
    return { kind: 'resume', version: message.version };
  }
  if (message.kind === 'releaseStep' && rules.releases) {
    const { step } = message;
    const deploy = releases.pending;
    return step.kind === 'prepare' && step.id === deploy?.id && pausedAt === 0
      ? { kind: 'pause', deploy }
      : { kind: 'step', step };
  }
  return undefined;
}
