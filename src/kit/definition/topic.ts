import type { Access, AnyUser } from './access.ts';
import type { Context } from './handler.ts';

/** A topic to which the service publishes messages of type `Message`. */
export interface Topic<Message = unknown> {
  /** The number of recent messages that the service keeps for clients that reconnect. */
  readonly history: number;
  /** Who may follow it. Once a service has any rule, its commands, queries and topics without one are denied. */
  readonly access?: Access;
  /**
   * A subscriber receives only the messages for which this returns true. The leader runs it for each subscriber and message, with
   * the state at the time of delivery. Declare the type of `state` to use it.
   */
  when?(
    state: unknown,
    message: Message,
    context: Pick<Context, 'now' | 'caller'> & { readonly user?: AnyUser | undefined },
  ): boolean | undefined;
  /** Carries the type of the messages for the compiler; never set. */
  readonly message?: Message;
}

export const DEFAULT_HISTORY = 1000;

/**
 * Declares a topic with the type of its messages and the number of recent messages that the service keeps. A service that
 * declares topics can publish only to those. One that declares none can publish to any name, and keeps 1000 messages of each.
 *
 *     topics: { transfers: topic<Transfer>({ history: 10_000 }) }
 */
export function topic<Message>({
  history = DEFAULT_HISTORY,
  ...rest
}: Partial<Omit<Topic<Message>, 'message'>> = {}): Topic<Message> {
  return { history, ...rest };
}
