/**
 * # driver
 *
 * The media driver: moves messages between the clients of one machine through shared memory, and between machines over
 * UDP.
 *
 *     clients ---- cnc.dat: commands, answers, counters, errors ---- DriverConductor
 *        |                                                            |          |
 *        |  publications/*.logbuffer                              commands    commands
 *        +---- written by publishers -------------------------------> Sender     |
 *        |  images/*.logbuffer                              data v ^ status, NAKs |
 *        +---- read by subscribers <------------------------------- Receiver <---+
 *
 * Three agents share the work. The conductor communicates with clients, owns all resources, and moves limits and
 * windows with the positions of consumers. The sender sends network publications as fast as flow control allows. The
 * receiver rebuilds images of remote publications, and requests missing data. IPC publications only need the conductor.
 *
 * One thread runs all three, one after the other: the thread that calls the driver's invoker. `aeron-ts/launch` has drivers
 * with a thread of their own.
 *
 *     const driver = DriverEngine.launch({ aeronDirectoryName: '/dev/shm/aeron-mine' });
 *     while (!done) {
 *       driver.sharedAgentInvoker.invoke();
 *     }
 *     driver.close();
 *
 * The folders form layers; none imports one above it:
 *
 *     conductor/            commands of clients, tables of all resources and their life cycle
 *     clients/              clients, with their publications, subscriptions and counters
 *     receiver/  sender/    the two agents of the network
 *     streams/              the streams of subscriptions: IPC publications, network/ publications, image/ (remote ones)
 *     logs/  flow-control/  the memory of streams, and the limits for sending them
 *     names/                name resolution by gossip between drivers, and by a custom resolver
 *     channel/              the parameters in the channels of clients
 *     media/                UDP channels and their endpoints; loss-injection/ drops frames on purpose
 *     counters/  congestion-control/
 *
 * Calls go down these layers. Received frames go up through the interfaces in `media/frame-sinks.ts`, which the
 * receiver's `DataPacketDispatcher` and the `StreamSender` of each publication implement.
 *
 * Upstream: `io.aeron.driver`.
 *
 * @module aeron-ts/driver
 */

export type {
  CongestionControl,
  CongestionControlSupplier,
  ControlledStream,
  FlowControl,
  FlowControlSupplier,
  ImageProgress,
  NameResolver,
  NameResolverSupplier,
  ReceiverStatus,
} from './driver-modules.ts';
export { DriverEngine, type DriverOptions, type GivenDriverOptions, type TerminationValidator } from './internal.ts';
