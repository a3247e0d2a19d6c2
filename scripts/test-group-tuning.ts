import hooks, { type AsyncHook } from 'node:async_hooks';
import { setFlagsFromString } from 'node:v8';

// This file needs `--import`, because Node loads `node:test` before it runs any module that a test file imports.
const { createHook } = hooks;
const created: AsyncHook[] = [];

hooks.createHook = (callbacks) => {
  const hook = createHook(callbacks);
  created.push(hook);
  return hook;
};

/** Makes the simulations of a group cheaper. Call it when all tests are declared, which needs the hook of `node:test`. */
export function tuneForSimulations(): void {
  // The hook follows each of millions of promises, to tell which test an uncaught error belongs to. Without it, the group fails.
  for (const hook of created) {
    hook.disable();
  }
  // Node 20 has only its most expensive optimiser, and would spend a fifth of the time on code that few tests run.
  if (process.version.startsWith('v20.')) {
    setFlagsFromString('--interrupt-budget=600000');
  }
}
