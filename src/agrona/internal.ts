/** Exports for other modules of this package. `mod.ts` has the exports for programs, and is the manual. */

export { AeronError, type AeronErrorCode, AeronEvent } from '../platform/mod.ts';
export { parentOf, pathOfUrl, withSlashes } from '../platform/paths/mod.ts';
export { absolutePath, anchoredPath } from './absolute-path.ts';
export type { DispatchedAgent } from './agents/agent.ts';
export { type Agent, AgentTerminationError, CompositeAgent } from './agents/agent.ts';
export { AgentInputs } from './agents/agent-inputs.ts';
export { AgentInvoker } from './agents/agent-invoker.ts';
export type { LoopDriver } from './agents/agent-loop.ts';
export { AgentLoop } from './agents/agent-loop.ts';
export { AgentRunner } from './agents/agent-runner.ts';
export { DutyCycleTracker } from './agents/duty-cycle-tracker.ts';
export {
  BackoffIdleStrategy,
  type BackoffOptions,
  BusySpinIdleStrategy,
  createIdleStrategy,
  IDLE_STRATEGY_WORDS,
  type IdleStrategy,
  NoOpIdleStrategy,
  type Quiet,
  SleepingIdleStrategy,
  SleepingMillisIdleStrategy,
  SocketWaitIdleStrategy,
  YieldingIdleStrategy,
} from './agents/idle-strategy.ts';
export { block, type Procedure, type Steps, until, untilTrue, within } from './agents/procedure.ts';
export { AtomicBuffer, toSafeInteger } from './buffers/atomic-buffer.ts';
export * as BitUtil from './buffers/bit-util.ts';
export * as BroadcastBufferDescriptor from './buffers/broadcast-buffer-descriptor.ts';
export { BroadcastReceiver, CopyBroadcastReceiver } from './buffers/broadcast-receiver.ts';
export { BroadcastTransmitter } from './buffers/broadcast-transmitter.ts';
export { type Checksum, crc32, crc32c, newChecksum } from './buffers/checksum.ts';
export {
  ControlledMessageAction,
  type ControlledMessageHandler,
  INSUFFICIENT_CAPACITY,
  ManyToOneRingBuffer,
  type MessageHandler,
} from './buffers/many-to-one-ring-buffer.ts';
export { acquireFence, releaseFence } from './buffers/memory-order.ts';
export * as RecordDescriptor from './buffers/record-descriptor.ts';
export * as RingBufferDescriptor from './buffers/ring-buffer-descriptor.ts';
export { AtomicCounter } from './counters/atomic-counter.ts';
export { appendToLabel, putLabel } from './counters/counter-label.ts';
export * as CountersDescriptor from './counters/counters-descriptor.ts';
export { CountersManager } from './counters/counters-manager.ts';
export { CountersReader } from './counters/counters-reader.ts';
export { enumName } from './enum-name.ts';
export { DistinctErrorLog } from './errors/distinct-error-log.ts';
export {
  countedErrorHandler,
  type ErrorHandler,
  loggingErrorHandler,
  rethrowingErrorHandler,
} from './errors/error-handler.ts';
export * as ErrorLogDescriptor from './errors/error-log-descriptor.ts';
export { describeErrorLog, dropOldErrorFiles, errorsIn } from './errors/error-log-file.ts';
export * as ErrorLogReader from './errors/error-log-reader.ts';
export { formatError, messageOf, withoutNumbers } from './errors/format-error.ts';
export { describeLine, LOG_LEVELS, logLevelOf } from './errors/log-lines.ts';
export { printable, printableLines } from './errors/printable.ts';
export { fileDecoder } from './file-text.ts';
export { ComponentMarkFile, type OpenMarkFile, readMarkFileHeader } from './files/component-mark-file.ts';
export { makeDurableDirectories } from './files/durable-directories.ts';
export { ACTIVATION_IN_PROGRESS_TIMESTAMP, MarkFile } from './files/mark-file.ts';
export { ensureMarkFileLink, resolveMarkFileDir } from './files/mark-file-link.ts';
export { isLockedByOwner, lockFile, type OwnerFields, sealFile } from './files/owner-lock.ts';
export { withReadOnlyMappings } from './files/read-only-mappings.ts';
export { unlessRefused } from './files/unless-refused.ts';
export { withFile } from './files/with-file.ts';
export {
  checkInt32,
  KIB,
  MIB,
  MICROSECOND_NS,
  MILLISECOND_NS,
  NULL_POSITION,
  NULL_VALUE,
  SECOND_NS,
} from './numbers.ts';
export { didYouMean, didYouMeanDirectory, editDistance } from './options/did-you-mean.ts';
export { type ListenAddress, listenAddressOf } from './options/listen-address.ts';
export * as Option from './options/option.ts';
export {
  defineOptions,
  describeOption,
  findOption,
  findUnknownProperties,
  forOption,
  type GivenOptionsOf,
  missingOption,
  type OptionSources,
  type OptionsOf,
  type OptionTable,
  optionsWithoutEffect,
  renderLocalNetwork,
  renderOptionTable,
  resolveOptions,
  TIMEOUTS,
} from './options/option-table.ts';
export { parseProperties, parsePropertiesFile } from './options/properties-file.ts';
export { formatDuration, formatSize, parseDuration, parseSize } from './options/units.ts';
export { type ReadyEntry, ReadySet, WorkHint } from './ready-set.ts';
export {
  type Authenticator,
  type AuthenticatorSupplier,
  DEFAULT_AUTHENTICATOR,
  type SessionProxy,
} from './security/authenticator.ts';
export { authenticatorModuleOption, authenticatorOf } from './security/authenticator-options.ts';
export {
  ALLOW_ALL,
  type AuthorisationService,
  type AuthorisationServiceSupplier,
  DENY_ALL,
} from './security/authorisation-service.ts';
export { type CredentialsSupplier, NullCredentialsSupplier } from './security/credentials-supplier.ts';
export {
  CREDENTIAL_ROLES,
  type CredentialRole,
  encodePrincipal,
  type Identity,
  identityOf,
  isClientPeer,
  isPrivileged,
} from './security/identity.ts';
export * as SemanticVersion from './semantic-version.ts';
export { spaceCheckDelayNs } from './space-check-delay.ts';
export { CachedEpochClock, CachedNanoClock, type EpochClock, type NanoClock } from './time/clocks.ts';
export { livedTime, machineClock } from './time/lived-time.ts';
export { dateAndTime, timeOfDay, utcDateTime } from './time/local-time.ts';
