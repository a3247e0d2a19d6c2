import { CALL_NAMES, type ClientMembers, lightMethod, WATCH, type WatchOptions } from '../definition/mod.ts';
import type { ServiceCaller } from './service-caller.ts';

/**
 * Properties that the language, frameworks and test tools look up on any object. After a change of leader, they must
 * not be mistaken for new commands that the client does not know yet. Neither are names that begin with a symbol, such
 * as `$$typeof` and `__v_isRef`.
 */
const LOOKED_FOR = new Set([
  ...['then', 'catch', 'finally', 'toJSON', 'inspect', 'next', 'length', 'size', 'prototype'],
  ...['name', 'message', 'stack', 'cause'],
  ...['asymmetricMatch', 'nodeType', 'tagName', 'nodeName', 'mock', 'getMockName', 'equals', 'isEqual', 'splice'],
  ...['getter', 'setter', 'ngOnDestroy', 'onModuleInit', 'onModuleDestroy', 'onApplicationBootstrap'],
  ...['beforeApplicationShutdown', 'onApplicationShutdown', 'props', 'render', 'ref', 'key'],
]);

const callers = new WeakMap<object, ServiceCaller>();

/** Returns the caller of a client object, for tools. */
export function callerOf(client: object): ServiceCaller {
  return callers.get(client)!;
}

/**
 * Creates the client object for the program: an ordinary object with a method for each command and query, which can be
 * printed, compared and mocked. Unknown names are undefined.
 */
export function clientObject(caller: ServiceCaller, close: () => Promise<void>, closed: Promise<unknown>): object {
  const members: Omit<ClientMembers<unknown>, 'follow'> & { readonly follow: ServiceCaller['follow'] } = {
    follow: (topic, options) => caller.follow(topic, options),
    on: (event, handler) => caller.on(event, handler),
    close,
    closed,
    [Symbol.asyncDispose]: close,
  };
  const methodOf = (name: string) => lightMethod((input, options) => caller.call(name, input, options));
  const watch = (name: string, input: unknown, options?: WatchOptions) => caller.watch(name, input, options);
  const methods = Object.fromEntries(caller.names.map((name) => [name, methodOf(name)]));
  const client = new Proxy<Record<string | symbol, unknown>>(
    { ...methods, ...members, [WATCH]: watch, [CALL_NAMES]: () => caller.latestFacts },
    {
      has: (target, name) => name in target || (typeof name === 'string' && caller.names.includes(name)),
      get(target, name) {
        if (typeof name === 'symbol' || name in target) {
          return target[name];
        }
        // A newer version of the service may have more commands and queries.
        const isKnown = caller.names.includes(name);
        if (isKnown) {
          target[name] = methodOf(name);
        }
        return isKnown || caller.areNamesComplete || LOOKED_FOR.has(name) || !/^\p{L}/u.test(name)
          ? target[name]
          : methodOf(name);
      },
    },
  );
  callers.set(client, caller);
  return client;
}
