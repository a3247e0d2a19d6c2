import assert from 'node:assert/strict';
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

/** Makes the simulations of a group cheaper on Node 20. Call it when all tests are declared, which needs the hook of `node:test`. */
export function tuneForSimulations(): void {
  if (!process.version.startsWith('v20.')) {
    return;
  }
  assert(created.length > 0, 'the hook of node:test was not found: load test-group-tuning.js with --import');
  // The hook follows each of millions of promises to tell which test an uncaught error belongs to. Such errors now fail the group.
  for (const hook of created) {
    hook.disable();
  }
  // This V8 has only its most expensive optimiser, and would spend a fifth of the time on code that few tests run.
  setFlagsFromString('--interrupt-budget=600000');
}
