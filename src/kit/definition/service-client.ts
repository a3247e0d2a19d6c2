import type { Duration } from '../../platform/options/mod.ts';
import type { AnyUser } from './access.ts';
import type { Method } from './misplaced-options.ts';
import type { Service } from './service.ts';
import type { Topic } from './topic.ts';

/**
 * A client of a service, with a method for each command and query.
 *
 *     const bank: ServiceClient<typeof ledger> = await connect<typeof ledger>({ members });
 *     const { balance } = await bank.deposit({ account: 'ada', amount: 5n });
 */
export type ServiceClient<Defined> =
  Defined extends Service<infer _State, infer Commands, infer Queries, infer _Timers, infer Topics>
    ? Calls<Commands, UserOf<Defined>> &
        Calls<Queries, UserOf<Defined>> &
        ClientMembers<Topics> &
        WithQueries<keyof Queries> &
        WithTopics<Topics>
    : never;

/** A user of a service, as callers pass it. */
export type UserOf<Defined> =
  Defined extends Service<unknown, unknown, unknown, unknown, unknown, infer Given extends AnyUser> ? Given : AnyUser;

/** The queries of a service, as methods whose only option is `user`. */
export type QueriesOf<Defined> =
  Defined extends Service<infer _State, infer _Commands, infer Queries, infer _Timers, infer _Topics>
    ? { readonly [Name in keyof Queries]: Call<Queries[Name], Pick<CallOptions<UserOf<Defined>>, 'user'>> }
    : never;

type Calls<Handlers, Who> = { readonly [Name in keyof Handlers]: Call<Handlers[Name], CallOptions<Who>> };

type Call<Handler, Options> = Handler extends {
  readonly input: { readonly '~standard': infer Standard };
  readonly handle: infer Handle;
}
  ? CallOf<
      Standard extends { readonly types?: { readonly input: infer Input } | undefined } ? Input : unknown,
      ResultOf<Handle>,
      Options
    >
  : Handler extends (...parameters: infer Parameters) => infer Result
    ? CallOf<Parameters extends readonly [unknown, infer Input, ...unknown[]] ? Input : undefined, Result, Options>
    : Handler extends { readonly handle: infer Handle }
      ? Call<Handle, Options>
      : never;

// biome-ignore lint/suspicious/noExplicitAny: stands for every function
type ResultOf<Handle> = Handle extends (...parameters: any) => infer Result ? Result : never;

type CallOf<Input, Result, Options> = Method<Input, Options, Promise<Result>>;

export interface CallOptions<Who = AnyUser> {
  /**
   * The end user on whose behalf the call is made, or null for an anonymous visitor. Without it, the program calls on its own
   * behalf. In a secured cluster, only gateways and operators may name a user.
   */
  readonly user?: Who | null | undefined;
  /** Cancels the call, which then rejects with a CallError. Its `outcome` says whether the call may still be applied. */
  readonly signal?: AbortSignal;
  /**
   * How long the caller waits for the answer, such as '500ms'; unlimited by default. If the cluster is too busy to meet it, the
   * call fails early with OVERLOADED, and is not applied. Otherwise it fails with CALL_TIMEOUT when the time has passed.
   */
  readonly deadline?: Duration | undefined;
  /**
   * Makes a command safe to repeat, even from another process: for a week by default (`limits.keyTimeoutMs`), the service answers calls with this
   * key with the result or rejection of the first one. It has 1 to 255 characters; use a new UUID for each new call. Queries
   * ignore it.
   */
  readonly idempotencyKey?: string;
}

/** Members that every client has, besides the methods of its service. Commands and queries cannot use these names. */
export interface ClientMembers<Topics> extends AsyncDisposable {
  /** Subscribes to a topic. The iteration delivers each message once and in order; `break` ends the subscription. */
  follow<Name extends TopicName<Topics>>(topic: Name, options?: FollowOptions): Following<MessageOf<Topics, Name>>;
  /** Adds a listener for an event. Returns a function that removes it. */
  on<Name extends keyof ClientEvents>(event: Name, handler: (event: ClientEvents[Name]) => void): () => void;
  /** Closes the session. Calls that have not been answered are rejected. */
  close(): Promise<void>;
  /** Resolves when the client is closed: with undefined after `close()`, otherwise with the reason. Never rejects. */
  readonly closed: Promise<unknown>;
}

/** The names of the topics; any string if the service declares none. */
export type TopicName<Topics> = keyof Topics extends never ? string : keyof Topics & string;

export type MessageOf<Topics, Name> = Name extends keyof Topics
  ? Topics[Name] extends Topic<infer Message>
    ? Message
    : unknown
  : unknown;

export interface FollowOptions extends Pick<CallOptions, 'user'> {
  /**
   * The `cursor` or the number of the last message that the program has processed; the subscription starts with the next one. 0 starts
   * with the oldest message that the service still keeps, and calls `onGap` if that is not the first one ever
   * published. By default, only new messages are delivered.
   */
  readonly after?: number | string;
  /**
   * The maximum number of messages buffered in the client, at least 1; 1024 by default. Further messages stay in the
   * history of the service until there is space.
   */
  readonly maxQueued?: number;
  /** Limits the same buffer in bytes of encoded messages, which it exceeds by one message at most. Unlimited by default. */
  readonly maxQueuedLength?: number;
  /**
   * Called when messages have been missed and are no longer available. Without it, the iteration fails with the error TOPIC_GAP.
   */
  readonly onGap?: (gap: TopicGap) => void;
  /**
   * Called when the messages read so far may no longer be part of the topic, as after a restore: discard what you derived from
   * them, and query the state. The subscription continues with new messages. Without it, the iteration fails with TOPIC_RESET.
   */
  readonly onReset?: (reset: TopicReset) => void;
  /**
   * Called before the first message of a subscription without `after`, as soon as the service has said where it starts. Pass
   * the number to `follow` as `after` to resume there.
   */
  readonly onStart?: (after: number) => void;
  /** Aborts the iteration, which then throws the reason of the signal. */
  readonly signal?: AbortSignal;
}

/** A range of messages that are no longer available to a follower. */
export interface TopicGap {
  readonly topic: string;
  /** The number of the first missing message. */
  readonly from: number;
  /** The number of the last missing message. */
  readonly to: number;
}

/** A subscriber's place was in another cluster or timeline, or beyond the newest message. */
export interface TopicReset {
  readonly topic: string;
  /** The cursor that is no longer valid. */
  readonly from: string;
  /** The cursor after which the subscription continues. */
  readonly to: string;
}

export interface Following<Message> extends AsyncIterable<Message> {
  /** The number of the last message that the program has read. Pass it to `follow` as `after` to resume there. */
  readonly lastNumber: number | undefined;
  /**
   * The place to resume at, as text for `after`; undefined until the subscription has started. Store this rather than
   * `lastNumber`: it names the cluster and its timeline, so a restore is detected even if the topic has reached the same number again.
   */
  readonly cursor?: string | undefined;
}

/** The events of a client, by the names that `on` accepts. */
export interface ClientEvents {
  /** The client is connected to a leader. A listener that is added later is called at once with the current leader. */
  connected: { readonly leaderMemberId: number };
  /**
   * The connection to the leader was lost. Calls are queued until there is a new leader; those without an answer are sent again.
   */
  disconnected: { readonly leaderMemberId: number };
  /** The client still cannot reach the cluster, and keeps trying; or the service announces a pause, for a migration of its state. */
  waiting: { readonly forMs: number; readonly reason: string };
}

/** Tells the compiler which methods of a client are queries. No such property exists at run time. */
export interface WithQueries<Names> {
  readonly [QUERY_NAMES]?: Names;
}

declare const QUERY_NAMES: unique symbol;

/** Tells the compiler the topics of a client. No such property exists at run time. */
export interface WithTopics<Topics> {
  readonly [TOPICS]?: Topics;
}

declare const TOPICS: unique symbol;

/** The names of the queries of a client; those of all its calls if its type does not distinguish them. */
export type QueryName<Client> = string &
  keyof Client &
  (typeof QUERY_NAMES extends keyof Client
    ? Client[typeof QUERY_NAMES]
    : Exclude<keyof Client, keyof ClientMembers<unknown>>);
