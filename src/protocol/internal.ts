/**
 * Exports for other modules of this package. `mod.ts` has the exports for programs, and is the manual.
 *
 * | topic                     | names                                                                        |
 * |---------------------------|------------------------------------------------------------------------------|
 * | algorithms over a term    | `TermScanner`, `TermBlockScanner`, `TermRebuilder`, `TermGapScanner`, `TermGapFiller`, `TermUnblocker`, `LogBufferUnblocker` |
 * | commands and events       | `ControlProtocolEvents` (ids), `ErrorCode`, `*Message`, `*Ready`, ... `Flyweight`: `encode`, `decode` |
 *
 * Commands are rare, and are decoded to objects. `decode` checks length and contents, and throws `ControlProtocolError`
 * MALFORMED_COMMAND:
 *
 *     const command = PublicationMessageFlyweight.decode(msgTypeId, buffer, index, length);
 *     addPublication(ChannelUri.parse(command.channel), command.streamId);
 */

export { findAeronDirectory, placeDriver, possibleAeronDirectories } from './aeron-directory.ts';
export * as ChannelParameters from './channel-parameters.ts';
export { ChannelUri } from './channel-uri.ts';
export { ChannelUriStringBuilder } from './channel-uri-string-builder.ts';
export { CncFile, CncNotReady } from './cnc-file.ts';
export * as CncFileDescriptor from './cnc-file-descriptor.ts';
export * as ClientTimeoutFlyweight from './commands/client-timeout-flyweight.ts';
export * as ControlProtocolEvents from './commands/control-protocol-events.ts';
export type { CorrelatedMessage } from './commands/correlated-message-flyweight.ts';
export * as CorrelatedMessageFlyweight from './commands/correlated-message-flyweight.ts';
export type { CounterMessage } from './commands/counter-message-flyweight.ts';
export * as CounterMessageFlyweight from './commands/counter-message-flyweight.ts';
export * as CounterUpdateFlyweight from './commands/counter-update-flyweight.ts';
export type { DestinationByIdMessage } from './commands/destination-by-id-message-flyweight.ts';
export * as DestinationByIdMessageFlyweight from './commands/destination-by-id-message-flyweight.ts';
export type { DestinationMessage } from './commands/destination-message-flyweight.ts';
export * as DestinationMessageFlyweight from './commands/destination-message-flyweight.ts';
export { ErrorCode, errorCodeName } from './commands/error-code.ts';
export type { ErrorResponse } from './commands/error-response-flyweight.ts';
export * as ErrorResponseFlyweight from './commands/error-response-flyweight.ts';
export type { GetNextAvailableSessionIdMessage } from './commands/get-next-available-session-id-message-flyweight.ts';
export * as GetNextAvailableSessionIdMessageFlyweight from './commands/get-next-available-session-id-message-flyweight.ts';
export type { ImageBuffersReady } from './commands/image-buffers-ready-flyweight.ts';
export * as ImageBuffersReadyFlyweight from './commands/image-buffers-ready-flyweight.ts';
export * as ImageMessageFlyweight from './commands/image-message-flyweight.ts';
export * as NextAvailableSessionIdFlyweight from './commands/next-available-session-id-flyweight.ts';
export * as OperationSucceededFlyweight from './commands/operation-succeeded-flyweight.ts';
export type { PublicationBuffersReady } from './commands/publication-buffers-ready-flyweight.ts';
export * as PublicationBuffersReadyFlyweight from './commands/publication-buffers-ready-flyweight.ts';
export type { PublicationErrorFrame } from './commands/publication-error-frame-flyweight.ts';
export * as PublicationErrorFrameFlyweight from './commands/publication-error-frame-flyweight.ts';
export type { PublicationMessage } from './commands/publication-message-flyweight.ts';
export * as PublicationMessageFlyweight from './commands/publication-message-flyweight.ts';
export type { RejectImageMessage } from './commands/reject-image-flyweight.ts';
export * as RejectImageFlyweight from './commands/reject-image-flyweight.ts';
export type { RemoveMessage } from './commands/remove-message-flyweight.ts';
export * as RemoveMessageFlyweight from './commands/remove-message-flyweight.ts';
export type { RemovePublicationMessage } from './commands/remove-publication-flyweight.ts';
export * as RemovePublicationFlyweight from './commands/remove-publication-flyweight.ts';
export * as StaticCounterFlyweight from './commands/static-counter-flyweight.ts';
export type { StaticCounterMessage } from './commands/static-counter-message-flyweight.ts';
export * as StaticCounterMessageFlyweight from './commands/static-counter-message-flyweight.ts';
export type { SubscriptionMessage } from './commands/subscription-message-flyweight.ts';
export * as SubscriptionMessageFlyweight from './commands/subscription-message-flyweight.ts';
export * as SubscriptionReadyFlyweight from './commands/subscription-ready-flyweight.ts';
export type { TerminateDriverMessage } from './commands/terminate-driver-flyweight.ts';
export * as TerminateDriverFlyweight from './commands/terminate-driver-flyweight.ts';
export * as CommonContext from './common-context.ts';
export { ControlProtocolError } from './errors.ts';
export * as FrameDescriptor from './frame-descriptor.ts';
export * as DataHeaderFlyweight from './frames/data-header-flyweight.ts';
export * as ErrorFlyweight from './frames/error-flyweight.ts';
export { describeRefusal, FrameRefusal, validateFrame } from './frames/frame-validation.ts';
export * as HeaderFlyweight from './frames/header-flyweight.ts';
export * as NakFlyweight from './frames/nak-flyweight.ts';
export * as PieceFlyweight from './frames/piece-flyweight.ts';
export * as ResolutionEntryFlyweight from './frames/resolution-entry-flyweight.ts';
export * as ResponseSetupFlyweight from './frames/response-setup-flyweight.ts';
export * as RttMeasurementFlyweight from './frames/rtt-measurement-flyweight.ts';
export * as SetupFlyweight from './frames/setup-flyweight.ts';
export * as StatusMessageFlyweight from './frames/status-message-flyweight.ts';
export * as LogBufferDescriptor from './log-buffer-descriptor.ts';
export * as LogBufferUnblocker from './log-buffer-unblocker.ts';
export { LogBuffers, type TermBuffers } from './log-buffers.ts';
export { type LogParameters, readLogParameters, writeLogParameters } from './log-parameters.ts';
export { positionVolatile } from './long-words.ts';
export { LossReport, type LossReportEntry, readLossReport } from './loss-report.ts';
export { withMissingBrackets } from './missing-brackets.ts';
export { isMulticastEndpoint, isMulticastHost } from './multicast-address.ts';
export { NameLimit } from './name-limit.ts';
export { writePaddingFrame } from './padding-frame.ts';
export { limitResponseChannel } from './response-channel.ts';
export {
  CREDENTIALS_FORMAT,
  describeCredentials,
  MEMBER_ID,
  type MemberCredentials,
  parseCredentials,
  peerOf,
  readCredentials,
} from './security/credentials.ts';
export { asciiOf, containsKey } from './security/key-text.ts';
export { Keyring } from './security/keyring.ts';
export { isSealed, OVERHEAD as ENCRYPTION_OVERHEAD, PacketCipher } from './security/packets.ts';
export { NO_DATAGRAM, SealedSocket } from './security/sealed-socket.ts';
export {
  isDriverSecured,
  isMarkedSecured,
  missingCredentials,
  recordSecurity,
  UNSECURED_OPTIONS,
} from './security/secured-directory.ts';
export { REFUSAL_MESSAGES, type Refusal, type SecurityContext } from './security/security-context.ts';
export { findCredentials, loadKeyring, sealSocket } from './security/standalone.ts';
export { StandIn } from './stand-in.ts';
export * as AeronCounters from './status/aeron-counters.ts';
export * as ChannelEndpointStatus from './status/channel-endpoint-status.ts';
export * as LocalSocketAddressStatus from './status/local-socket-address-status.ts';
export { keyWithSettings, type PublishedSettings, settingsInKey } from './status/published-settings.ts';
export * as StreamCounter from './status/stream-counter.ts';
export { SystemCounterDescriptor, systemCounterLabel } from './status/system-counter-descriptor.ts';
export * as TermBlockScanner from './term-block-scanner.ts';
export * as TermGapFiller from './term-gap-filler.ts';
export type { GapHandler } from './term-gap-scanner.ts';
export * as TermGapScanner from './term-gap-scanner.ts';
export * as TermRebuilder from './term-rebuilder.ts';
export * as TermScanner from './term-scanner.ts';
export * as TermUnblocker from './term-unblocker.ts';
export { UnknownTemplates } from './unknown-templates.ts';
export { AERON_SEMANTIC_VERSION, AERON_VERSION, isOwnLabel, VERSION_INFO } from './version.ts';
