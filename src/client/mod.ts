/**
 * # client
 *
 * The Aeron client: publishes and subscribes through a media driver on the same machine, which can be the TypeScript
 * driver or one of upstream's. Client and driver communicate only through shared memory.
 *
 *       your code ── Publication.offer ──▶ ┌─────────────────┐
 *                                          │  *.logbuffer    │ ◀──▶ driver ◀──▶ network, other processes
 *       your code ◀── Subscription.poll ── └─────────────────┘
 *                                          ┌─────────────────┐
 *       Aeron ─ ClientConductor ─ commands ▶ cnc.dat         │ ◀──▶ driver
 *                               ◀ events ─ └─────────────────┘
 *
 * `offer` and `poll` access the log directly and never wait. An agent, the conductor, does everything else: it adds
 * resources, handles new and lost publishers, and sends heartbeats. It runs on the event loop of its thread, or in a
 * loop of your own (`useConductorAgentInvoker`), for instance in a worker:
 *
 *     const aeron = await Aeron.connect();
 *     const subscription = await aeron.addSubscription('aeron:ipc', 1001);
 *     const publication = await aeron.addPublication('aeron:ipc', 1001);
 *
 *     publication.offer(AtomicBuffer.ofString('hello'));      // position, or BACK_PRESSURED, NOT_CONNECTED, ...
 *     subscription.poll((buffer, offset, length, header) => {
 *       console.log(buffer.getStringWithoutLength(offset, length));
 *     }, 10);
 *
 * Programs that use `await` can call `send` and `messages`:
 *
 *     await send(publication, 'hello');
 *     for await (const message of messages(subscription, { signal })) { ... }
 *
 * An `Aeron` belongs to the thread that connected it. A worker connects a client of its own.
 *
 * @module aeron-ts/client
 */

export {
  Aeron,
  type AeronContext,
  type AeronOptions,
  type AvailableCounterHandler,
  type AvailableImageHandler,
  type BlockHandler,
  BufferBuilder,
  BufferClaim,
  ChannelEndpointError,
  ClientTimeoutError,
  ConcurrentPublication,
  ConductorServiceTimeoutError,
  ControlledFragmentAction,
  ControlledFragmentAssembler,
  type ControlledFragmentHandler,
  Counter,
  type DirectBufferVector,
  DriverTimeoutError,
  ExclusivePublication,
  FragmentAssembler,
  type FragmentHandler,
  Header,
  Image,
  ImageControlledFragmentAssembler,
  ImageFragmentAssembler,
  type Message,
  type MessagesOptions,
  messages,
  Publication,
  type PublicationErrorFrameHandler,
  type RawBlockHandler,
  RegistrationError,
  type ReservedValueSupplier,
  type SendOptions,
  Subscription,
  send,
  type UnavailableCounterHandler,
  type UnavailableImageHandler,
} from './internal.ts';
