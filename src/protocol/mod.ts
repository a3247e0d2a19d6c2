/**
 * # protocol
 *
 * The protocol between client and driver, and between drivers: the layout of data in shared memory, in files and on the
 * wire. The code here has no state of its own and never blocks; it consists of layouts, checks and arithmetic on an
 * `AtomicBuffer`.
 *
 *     client                            shared memory                             driver        network
 *       |      commands  >   CncFile: to-driver ring buffer       >                  |
 *       |        events  <            to-clients broadcast        <                  |
 *       |      counters  <            counters, error log         <                  |
 *       |        frames  >   LogBuffers: publications/ID.logbuffer  >             sender   >  frames
 *       |        frames  <               images/ID.logbuffer        <           receiver   <  frames
 *
 * | topic                     | names                                                                        |
 * |---------------------------|------------------------------------------------------------------------------|
 * | frames of the transport   | `DataHeaderFlyweight`, `SetupFlyweight`, `StatusMessageFlyweight`, `Nak...`, `Rtt...`, `Error...`, `Resolution...`; `validateFrame` first |
 * | the log                   | `LogBuffers` (the file), `LogBufferDescriptor` (layout, tails, positions), `FrameDescriptor` |
 * | the CnC file              | `CncFile` (create, tryMap), `CncFileDescriptor`; `CommonContext` for the directory around it |
 * | channels                  | `ChannelUri`, `ChannelUriStringBuilder`, `ChannelParameters` (names)            |
 * | shared counters           | `AeronCounters` (type ids), `SystemCounterDescriptor`, `StreamCounter`, `ChannelEndpointStatus`, `LocalSocketAddressStatus` |
 *
 * Programs get only channels, the layout of data frames, and the status of endpoints.
 *
 * Namespaces hold plain functions over `(buffer, offset)`, so that nothing is allocated per frame:
 *
 *     if (validateFrame(datagram, offset, length) === FrameRefusal.NONE) {
 *       const type = HeaderFlyweight.headerType(datagram, offset);
 *       if (type === HeaderFlyweight.HDR_TYPE_NAK) {
 *         onNak(NakFlyweight.termId(datagram, offset), NakFlyweight.termOffset(datagram, offset));
 *       }
 *     }
 *
 * A tail contains a term id and an offset in one 64-bit word. Reading or claiming it returns the offset; the term id
 * from the same access must be read next, before any other tail is accessed:
 *
 *     const termOffset = LogBufferDescriptor.getAndAddRawTail(metaData, partitionIndex, alignedLength);
 *     const termId = LogBufferDescriptor.rawTailTermId();
 *
 * Identifiers and positions are numbers. Values that a peer may choose freely from 64 bits - receiver ids, group tags,
 * reserved values, registration ids of static counters - are bigints.
 *
 * @module aeron-ts/protocol
 */

export {
  AeronCounters,
  ChannelEndpointStatus,
  ChannelUri,
  ChannelUriStringBuilder,
  CommonContext,
  DataHeaderFlyweight,
  ErrorCode,
  FrameDescriptor,
  LocalSocketAddressStatus,
  LogBufferDescriptor,
  LogBuffers,
  type PublicationErrorFrame,
  type TermBuffers,
} from './internal.ts';
