import { DEFAULT_HISTORY } from '../../src/kit/definition/topic.ts';
import { MAX_KEY_LENGTH } from '../../src/kit/encoding/call-batch.ts';
import { MAX_EFFECT_LENGTH } from '../../src/kit/encoding/effect-messages.ts';
import { MAX_BIGINT_BYTES, MAX_DEPTH } from '../../src/kit/encoding/format.ts';
import { settingsOf } from '../../src/kit/http/gateway-options.ts';
import { defineService, effect } from '../../src/kit/mod.ts';

const { limits } = defineService({ name: 'defaults', state: () => ({}), commands: {} });
const gateway = settingsOf({});

const count = (value: number) => value.toLocaleString('en-US');
const time = (ms: number) => (ms >= 3_600_000 ? `${ms / 3_600_000} h` : `${ms / 1000} s`);
const size = (bytes: number) => (bytes >= 2 ** 20 ? `${count(bytes / 2 ** 20)} MiB` : `${bytes / 1024} KiB`);
const ofService = (name: keyof typeof limits, format = count) => [format(limits[name]), `\`limits.${name}\``];

/** The limits of the kit and the gateway: what is limited, the default, the option, and what happens above it. */
export const LIMITS: ReadonlyArray<readonly string[]> = [
  ['Encoded input', '128 KiB; at most 512 KiB', '`maxMessageLength` of `connect`', '`MESSAGE_TOO_LONG`'],
  ['Encoded result of a command', ...ofService('maxResultLength', size), '`RESULT_TOO_LONG`'],
  ['Encoded result of a query', '16 MiB', '`limits.maxResultLength`', '`RESULT_TOO_LONG`'],
  ['Long results waiting on the leader', '64 MiB per client, 128 MiB in all', '', '`MEMORY_FULL`; ask again'],
  ['Encoded rejection', 'Same as the result of a command, at least 32 KiB', '', 'A `CallError` with its code'],
  ['Encoded state', ...ofService('maxStateLength', size), '`STATE_TOO_LARGE`'],
  ['Memory of the leader', '80% of heap or container', '`--max-old-space-size`', '`MEMORY_FULL`'],
  ['Nesting depth of a value', count(MAX_DEPTH), '', '`NOT_PLAIN_DATA`'],
  ['Size of a bigint', size(MAX_BIGINT_BYTES), '', '`NOT_PLAIN_DATA`'],
  ['Validation issues per call', '20, of 250 characters', '', 'Truncated'],
  ['Pending timers', ...ofService('maxTimers'), '`TOO_MANY_TIMERS`'],
  ['Pending effects of one name', count(effect().maxPending), '`maxPending` of `effect`', '`OUTBOX_FULL`'],
  ['Input or result of an effect', size(MAX_EFFECT_LENGTH), '', '`EFFECT_TOO_LONG`, or the effect gives up'],
  ['Topics', ...ofService('maxTopics'), '`TOO_MANY_TOPICS`'],
  ['Messages retained per topic', count(DEFAULT_HISTORY), '`history` of `topic`', '`TOPIC_GAP` for slow subscribers'],
  ['Query duration', ...ofService('queryTimeoutMs', time), '`QUERY_TIMEOUT`'],
  ['Waiting slow queries', '1,000, or 16 MiB', '', '`QUERY_FAILED`'],
  ['Characters in an idempotency key', count(MAX_KEY_LENGTH), '', '`INVALID_IDEMPOTENCY_KEY`'],
  ['Idempotency key storage', ...ofService('maxKeysLength', size), '`TOO_MANY_KEYS`'],
  [
    'Idempotency key lifetime',
    ...ofService('keyTimeoutMs', (ms) => `${time(ms)}, and a week while there is room`),
    'A retry is applied again',
  ],
  ['Connected clients', '4,000', '`maxConcurrentSessions`', '`connect` waits'],
  ['Remembered clients', ...ofService('maxClients'), 'The longest silent one is evicted'],
  ['Client silence', ...ofService('clientTimeoutMs', time), 'Evicted; open calls get `CLIENT_FORGOTTEN`'],
  ['Unconfirmed results per client', ...ofService('maxInFlight'), 'Its calls wait'],
  ['Size of those results', '16 maximum results', '', 'Its calls wait'],
  ['Messages queued per subscriber', '1,024', '`maxQueued`, `maxQueuedLength`', 'They stay in the history'],
  ['Gateway: request body', size(gateway.maxBodyLength), '`maxBodyLength`', '413 `MESSAGE_TOO_LONG`'],
  ['Gateway: JSON depth', '200', '', '400 `INVALID_JSON`'],
  ['Gateway: calls in flight', count(gateway.maxCalls), '`maxCalls`', '503 `GATEWAY_BUSY`'],
  ['Gateway: memory for their inputs', size(gateway.maxWaitingLength), '`maxWaitingLength`', '503 `GATEWAY_BUSY`'],
  ['Gateway: call duration', time(gateway.deadline), '`deadline`', '503 `CALL_TIMEOUT`; the outcome may be unknown'],
  ['Gateway: subscriptions in event streams', count(gateway.maxStreams), '`maxStreams`', '503 `GATEWAY_BUSY`'],
  ['Gateway: unsent responses above 1 MiB', '128 MiB, with `nodeListener`', '', '503 `GATEWAY_BUSY`'],
  ['Gateway: buffer per stream', '16 KiB, plus 64 messages or 256 KiB', '', 'Disconnected after a 60 s stall'],
  ['Gateway: WebSockets', count(gateway.maxSockets), '`maxSockets`', '`GATEWAY_BUSY`; clients retry'],
  [
    'Gateway: subscriptions on all WebSockets',
    count(gateway.maxSubscriptions),
    '`maxSubscriptions`',
    '`TOO_MANY_SUBSCRIPTIONS`',
  ],
  [
    'Gateway: subscriptions on one',
    count(gateway.maxSubscriptionsPerConnection),
    '`maxSubscriptionsPerConnection`',
    '`TOO_MANY_SUBSCRIPTIONS`',
  ],
  ['Gateway: characters in a name', '200', '', '404'],
];
