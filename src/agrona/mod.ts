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
 * An example:
 *
 *     const buffer = AtomicBuffer.allocate(64 * 1024 + RingBufferDescriptor.TRAILER_LENGTH);
 *     const ring = new ManyToOneRingBuffer(buffer);
 *     const message = AtomicBuffer.ofString('hello');
 *     ring.write(7, message, 0, message.capacity);
 *     ring.read((msgTypeId, source, index, length) => source.getStringWithoutLength(index, length));
 *
 *     const counters = new CountersManager(metaData, values, platform.clock, 1_000);
 *     const errors = counters.newCounter('Errors', 0);
 *     const handler = countedErrorHandler(loggingErrorHandler(new DistinctErrorLog(log, platform.clock)), errors);
 *     new AgentRunner(new BackoffIdleStrategy(platform), handler, undefined, agent).run();
 *
 *     const OPTIONS = defineOptions({
 *       mtuLength: Option.size({ property: 'aeron.mtu.length', default: 1408, max: 65504, description: '...' }),
 *     });
 *     const { mtuLength } = resolveOptions(OPTIONS, given, { environment: platform.environment });
 *
 * @module aeron-ts/agrona
 */

export * from './deprecated.ts';
export {
  AeronError,
  type AeronErrorCode,
  AeronEvent,
  type Agent,
  AgentInvoker,
  AgentLoop,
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
  BitUtil,
  BroadcastBufferDescriptor,
  BroadcastReceiver,
  BroadcastTransmitter,
  BusySpinIdleStrategy,
  CachedEpochClock,
  CachedNanoClock,
  type Checksum,
  CompositeAgent,
  ControlledMessageAction,
  type ControlledMessageHandler,
  CopyBroadcastReceiver,
  type CounterKey,
  CountersDescriptor,
  CountersManager,
  CountersReader,
  type CredentialRole,
  type CredentialsSupplier,
  countedErrorHandler,
  crc32,
  crc32c,
  DEFAULT_AUTHENTICATOR,
  DENY_ALL,
  DistinctErrorLog,
  defineOptions,
  type EpochClock,
  type ErrorHandler,
  ErrorLogReader,
  formatDuration,
  formatSize,
  type GivenOptionsOf,
  type Identity,
  type IdleStrategy,
  INSUFFICIENT_CAPACITY,
  identityOf,
  loggingErrorHandler,
  ManyToOneRingBuffer,
  MarkFile,
  type MarkFileLayout,
  type MarkFileOptions,
  type MessageHandler,
  type NanoClock,
  NoOpIdleStrategy,
  NULL_POSITION,
  NULL_VALUE,
  NullCredentialsSupplier,
  newChecksum,
  Option,
  type OptionSources,
  type OptionsOf,
  type OptionTable,
  type Procedure,
  parseDuration,
  parseProperties,
  parseSize,
  RingBufferDescriptor,
  resolveOptions,
  rethrowingErrorHandler,
  SemanticVersion,
  type SessionProxy,
  SleepingIdleStrategy,
  SleepingMillisIdleStrategy,
  YieldingIdleStrategy,
} from './internal.ts';
