import { type CallOptions, checkCallOptions } from '../definition/mod.ts';

/**
 * Properties that the language, frameworks and test tools look up on any object, and call if they exist. These clients do not
 * know the names of the service, so the list must not contain likely names of commands, such as `next` or `size`.
 */
const HOOKS =
  /^([$_@]{2}|(then|toJSON|[gs]etter|asymmetricMatch|nodeType|ngOn(Init|Destroy)|onModule(Init|Destroy)|(on|before)Application(Bootstrap|Shutdown))$)/;

/** Returns an object with these members, on which every other name is a call. */
export function withCalls<Client>(
  members: object,
  call: (name: string, input: unknown, options: CallOptions) => Promise<unknown>,
): Client {
  return new Proxy(members, {
    get: (target, name) =>
      typeof name === 'symbol' || name in target || HOOKS.test(name)
        ? Reflect.get(target, name)
        : (input: unknown, options?: CallOptions) => {
            try {
              checkCallOptions(name, input, options);
            } catch (error) {
              return Promise.reject(error);
            }
            return call(name, input, options === undefined ? {} : options);
          },
  }) as Client;
}
