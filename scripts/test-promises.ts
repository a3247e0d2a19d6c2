import hooks, { type AsyncHook } from 'node:async_hooks';

/*
 * Loaded before the files of a group. `node:test` follows each promise with an async hook, to tell which test an uncaught error
 * belongs to. Simulations make millions of promises, each of which the hook slows down.
 */

const { createHook } = hooks;
const created: AsyncHook[] = [];

hooks.createHook = (callbacks) => {
  const hook = createHook(callbacks);
  created.push(hook);
  return hook;
};

/** Call it when all tests are declared, which needs the hook. An uncaught error then fails the group instead of a test. */
export function stopFollowingPromises(): void {
  for (const hook of created) {
    hook.disable();
  }
}
