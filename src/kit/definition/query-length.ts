import type { ServiceLimits } from './service.ts';
import { isRowsQuery } from './table-topic.ts';

/** The default for the result of a query: 16 MiB, and room for the encoding around that much text or bytes. */
const DEFAULT_QUERY_LENGTH = 16 * 1024 ** 2 + 1024;

/** Not enumerable, because the hash of a definition covers its limits and must not change with an update of aeron-ts. */
const HAS_DEFAULT_RESULT_LENGTH = Symbol.for('aeron-ts.hasDefaultResultLength');

/** Records in `limits` whether `given` has chosen `maxResultLength`. A definition may take `given` from another service. */
export function notingResultLength(limits: ServiceLimits, given: Partial<ServiceLimits> | undefined): ServiceLimits {
  const isDefault = given?.maxResultLength === undefined || HAS_DEFAULT_RESULT_LENGTH in given;
  return isDefault ? Object.defineProperty(limits, HAS_DEFAULT_RESULT_LENGTH, { value: true }) : limits;
}

/** The maximum length of the encoded result of a query, in bytes. A projection gets every row, whatever the limit. */
export function maxQueryLength(limits: ServiceLimits, name?: unknown): number {
  return HAS_DEFAULT_RESULT_LENGTH in limits
    ? DEFAULT_QUERY_LENGTH
    : Math.max(limits.maxResultLength, isRowsQuery(name) ? DEFAULT_QUERY_LENGTH : 0);
}
