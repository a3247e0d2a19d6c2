import type { Platform } from '../platform/mod.ts';
import type { Properties } from '../threads/mod.ts';
import type { ServiceLogOptions } from './log.ts';
import type { NodeThreads } from './node-parts.ts';

/** Launch settings that apply to all components, such as threads, logging and error handling. */
export interface LaunchSettings {
  /**
   * Which components get their own threads: `'one'` thread for all components (the default), `'each'`, or a list such
   * as `['services']`. A single thread has the lowest latency. With separate threads, components do not block each
   * other. Cannot be combined with `inThisThread`.
   */
  readonly threads?: NodeThreads;
  /**
   * Runs the components on the event loop of this thread, without worker threads. Required for options that are functions or
   * objects, such as an authenticator. It increases latency and CPU usage, and blocks the thread during the launch.
   */
  readonly inThisThread?: boolean;
  /**
   * `'local-network'` sets short, consistent timeouts for all components, for members and clients in one local network.
   * Timeouts that are set explicitly in the options take precedence.
   */
  readonly timeouts?: 'upstream' | 'local-network';
  /** Values for options that are not set in code, by upstream's property names. They override environment variables. */
  readonly properties?: Properties;
  /** Receives startup messages and warnings of components without a `logger`. By default they are dropped. */
  readonly logger?: (text: string) => void;
  /**
   * Receives the errors of components without an `errorHandler`, except those of media drivers. By default, they are
   * printed to standard error if the node has a consensus module or a service, and are otherwise only in the error log.
   */
  readonly errorHandler?: (component: string, text: string) => void;
  /**
   * Collects errors, warnings and messages in one log, except those that `errorHandler` and `logger` receive. `service` names
   * the service in each entry. Without it, only errors are logged, and warnings are emitted on `process`.
   */
  readonly log?: ServiceLogOptions & { readonly service?: string };
  /** Cancels a launch in a worker thread, for instance while it waits for a driver. `launch` then rejects. */
  readonly signal?: AbortSignal;
  /** The platform to run on: native by default. On any other platform, the components run in this thread. */
  readonly platform?: Platform;
}
