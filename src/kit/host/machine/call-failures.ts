import { AeronError } from '../../../platform/mod.ts';
import type { AnyService, ServiceLimits } from '../../definition/mod.ts';
import { failureOf } from './outcome-encoding.ts';

/** The limits that can pass without a change of the code. Outcomes of effects wait for that. */
export const PASSING_LIMITS: ReadonlySet<string> = new Set([
  'OUTBOX_FULL',
  'MEMORY_FULL',
  'STATE_TOO_LARGE',
  'TOO_MANY_TIMERS',
]);

export const CLIENT_IN_USE = failureOf(
  'CLIENT_IN_USE',
  'this client calls from two sessions at once; open a client for each connection, and do not copy client ids',
);

export const KEY_REUSED = failureOf(
  'IDEMPOTENCY_KEY_REUSED',
  'the idempotency key was used before, with another command or input; use a new key for each new call',
);

export function tooManyKeys({ maxKeysLength, keyTimeoutMs }: ServiceLimits): Uint8Array {
  return failureOf(
    'TOO_MANY_KEYS',
    `the idempotency keys of the last ${keyTimeoutMs} ms (limits.keyTimeoutMs) fill their ${maxKeysLength} bytes ` +
      '(limits.maxKeysLength); call again later, and shorten the time or raise the length',
  );
}

export function memoryFull(hasKey: boolean): AeronError {
  return new AeronError(
    'MEMORY_FULL',
    'the members have nearly no memory left for data, and apply only what removes some; remove what is not needed, or start all members ' +
      'with more, such as NODE_OPTIONS=--max-old-space-size=8000 for 8 GB' +
      (hasKey ? '. An idempotency key counts as data until limits.keyTimeoutMs has passed' : ''),
  );
}

export function unknownCall(definition: AnyService, call: unknown, name: unknown): Uint8Array {
  if (AeronError.is(call)) {
    return failureOf(call.code, `the call cannot be read: ${call.message}`);
  }
  const { name: service, version, commands, queries } = definition;
  const names = [...Object.keys(commands), ...Object.keys(queries)].join(', ');
  return typeof name === 'string'
    ? failureOf(
        'UNKNOWN_CALL',
        `version ${version} of service '${service}' has no command or query '${name}', but: ${names}; ` +
          'update the members before the clients, and check that the client is for this service',
      )
    : failureOf('MALFORMED_MESSAGE', 'the call is not encoded as [name, input]; use the client of aeron-ts/kit');
}

/** The outcome of a call that a client has sent as a query, because an earlier version of the service had such a query. */
export function notAQuery(service: AnyService, call: unknown, name: unknown): Uint8Array {
  return typeof name === 'string' && Object.hasOwn(service.commands, name)
    ? failureOf(
        'UNKNOWN_CALL',
        `'${name}' was sent as a query, but is a command in version ${service.version}; call it again`,
      )
    : unknownCall(service, call, name);
}
