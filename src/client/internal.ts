/** Exports for other modules of this package. `mod.ts` has the exports for programs, and is the manual. */

export * as Adding from './adding.ts';
export { Aeron } from './aeron.ts';
export { BufferBuilder } from './buffer-builder.ts';
export { BufferClaim } from './buffer-claim.ts';
export { ConcurrentPublication } from './concurrent-publication.ts';
export { AERON_OPTIONS, type AeronContext, type AeronOptions } from './context.ts';
export { Counter } from './counter.ts';
export {
  ChannelEndpointError,
  ClientTimeoutError,
  ConductorServiceTimeoutError,
  DriverTimeoutError,
  RegistrationError,
  unexpectedClose,
} from './errors.ts';
export { EventLoopIdle } from './event-loop-idle.ts';
export { ExclusivePublication } from './exclusive-publication.ts';
export {
  ControlledFragmentAssembler,
  FragmentAssembler,
  ImageControlledFragmentAssembler,
  ImageFragmentAssembler,
} from './fragment-assembler.ts';
export {
  type BlockHandler,
  ControlledFragmentAction,
  type RawBlockHandler,
  type ReservedValueSupplier,
} from './fragment-handler.ts';
export type { DirectBufferVector } from './frame-writer.ts';
export type {
  AvailableCounterHandler,
  AvailableImageHandler,
  PublicationErrorFrameHandler,
  UnavailableCounterHandler,
  UnavailableImageHandler,
} from './handlers.ts';
export { type ControlledFragmentHandler, type FragmentHandler, Header, Image } from './image.ts';
export { bytesOf, isAtomic, lengthOf, type MessageBytes, staged } from './message-bytes.ts';
export { type Message, type MessagesOptions, messages } from './messages.ts';
export { Publication } from './publication.ts';
export { type SendOptions, send } from './send.ts';
export { SendAttempts, type SendErrors } from './send-attempts.ts';
export { SendQueue } from './send-queue.ts';
export { Subscription } from './subscription.ts';
export { Wait } from './wait.ts';
