import type { ServiceLimits } from './service.ts';

const WEEK_MS = 7 * 86_400_000;

/** Not enumerable, because the hash of a definition covers its limits and must not change with an update of aeron-ts. */
const HAS_DEFAULT_KEY_TIMEOUT = Symbol.for('aeron-ts.hasDefaultKeyTimeout');

/** Records in `limits` whether `given` has chosen `keyTimeoutMs`. A definition may take `given` from another service. */
export function notingKeyTimeout(limits: ServiceLimits, given: Partial<ServiceLimits> | undefined): ServiceLimits {
  const isDefault = given?.keyTimeoutMs === undefined || HAS_DEFAULT_KEY_TIMEOUT in given;
  return isDefault ? Object.defineProperty(limits, HAS_DEFAULT_KEY_TIMEOUT, { value: true }) : limits;
}

/** For how long a caller's idempotency key stays while there is room. */
export function keyLifetimeMs(limits: ServiceLimits): number {
  return HAS_DEFAULT_KEY_TIMEOUT in limits ? WEEK_MS : limits.keyTimeoutMs;
}
