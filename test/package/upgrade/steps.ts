import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';

/** Runs a subtest. Its failure ends the test, because each step needs the ones before. */
export async function runStep(test: TestContext, name: string, action: () => Promise<unknown>): Promise<void> {
  let hasPassed = false;
  await test.test(name, async () => {
    await action();
    hasPassed = true;
  });
  assert(hasPassed, `stopped at: ${name}`);
}

/** Makes one call after the other until an action has ended. */
export async function repeatDuring(action: () => Promise<unknown>, call: () => Promise<void>): Promise<void> {
  let isDone = false;
  const load = async () => {
    while (!isDone) {
      await call();
    }
  };
  const acting = action().finally(() => {
    isDone = true;
  });
  // The action must have ended before the clean-up, or it could start a process after that.
  await Promise.all([acting, load().finally(() => acting)]);
}
