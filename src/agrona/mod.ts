/**
 * # agrona
 *
 * The building blocks of all other modules: buffers with ordered access, the ring buffer for commands and the broadcast
 * buffer for events, counters, the distinct error log, mark files, agents, procedures and idle strategies, and option
 * tables. Memory and files that are shared with others have the same layout as in Agrona.
 *
 *     producers --write--> ManyToOneRingBuffer --read--> one consumer        (clients -> driver)
 *     one BroadcastTransmitter --transmit--> buffer --receive--> receivers   (driver -> clients)
 *     CountersManager --allocate--> AtomicCounter ... CountersReader         (for any process)
 *     errors --ErrorHandler--> DistinctErrorLog ... ErrorLogReader           (also after a crash)
 *     Agent --run by--> AgentInvoker (your loop) | AgentRunner (a thread) --between duty cycles--> IdleStrategy
 *     AgentInvoker ... --several in one thread--> AgentLoop --while one of them waits--> the others
 *
 * Programs get only the parts that Aeron's API uses: buffers, counters, agents, idle strategies and authentication.
 *
 * @module aeron-ts/agrona
 */

export {
  AeronError,
  type AeronErrorCode,
  type Agent,
  AgentInvoker,
  AgentRunner,
  AgentTerminationError,
  ALLOW_ALL,
  AtomicBuffer,
  AtomicCounter,
  type Authenticator,
  type AuthenticatorSupplier,
  type AuthorisationService,
  type AuthorisationServiceSupplier,
  BackoffIdleStrategy,
  type BackoffOptions,
  BusySpinIdleStrategy,
  CountersReader,
  type CredentialRole,
  type CredentialsSupplier,
  type ErrorHandler,
  type Identity,
  type IdleStrategy,
  identityOf,
  type NanoClock,
  NoOpIdleStrategy,
  NULL_POSITION,
  NULL_VALUE,
  NullCredentialsSupplier,
  type OptionSources,
  type Procedure,
  rethrowingErrorHandler,
  SemanticVersion,
  type SessionProxy,
  SleepingIdleStrategy,
  SleepingMillisIdleStrategy,
  YieldingIdleStrategy,
} from './internal.ts';
