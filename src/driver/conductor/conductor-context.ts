import type { ManyToOneRingBuffer } from '../../agrona/internal.ts';
import type { HostNames } from '../channel/host-names.ts';
import type { DriverContext } from '../driver-context.ts';
import type { LogFactory } from '../logs/log-factory.ts';
import type { Receiver } from '../receiver/receiver.ts';
import type { Sender } from '../sender/sender.ts';
import type { ClientProxy } from './client-proxy.ts';
import type { RequestQueue } from './request-queue.ts';

/** The context of the conductor: the context that all parts of the driver share, and its own additions. */
export interface ConductorContext extends DriverContext {
  readonly toDriverCommands: ManyToOneRingBuffer;
  readonly clientProxy: ClientProxy;
  readonly logFactory: LogFactory;
  readonly sender: Sender;
  readonly receiver: Receiver;
  /** Requests from the sender and the receiver to the conductor. */
  readonly requests: RequestQueue;
  /** undefined if the system resolves all names. */
  readonly names?: HostNames | undefined;
}
