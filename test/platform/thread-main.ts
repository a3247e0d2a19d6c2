/** `thread-main <what> <how>`: ends a thread while it is in the FFI library. */
import { isMainThread, workerData } from 'node:worker_threads';
import { libc } from '../../src/platform/native/libc.ts';
import { Thread } from '../../src/platform/native/thread.ts';

const [what, how] = process.argv.slice(2);
const start = (begun: Int32Array, isParent: boolean) =>
  new Thread(new URL(import.meta.url), { argv: [what, how], workerData: { begun, isParent } });

if (isMainThread) {
  const begun = new Int32Array(new SharedArrayBuffer(4));
  const thread = start(begun, how === 'parent');
  Atomics.wait(begun, 0, 0);
  thread.unref();
  if (how === 'exit') {
    process.exit();
  } else if (how !== 'end') {
    await thread.terminate();
  }
} else if (workerData.isParent) {
  start(workerData.begun, false);
} else {
  const { dlopen } = process;
  const begun: Int32Array = workerData.begun;
  const begin = () => {
    Atomics.store(begun, 0, 1);
    Atomics.notify(begun, 0);
  };
  // The call is repeated, so that the end of the thread falls into it. The view of 4 bytes is that of errno, a part of loading.
  process.dlopen = (module: { exports: Record<string, (...given: unknown[]) => unknown> }, ...rest) => {
    dlopen(module, ...rest);
    const original = module.exports[what!]!;
    module.exports = {
      ...module.exports,
      [what!]: (...given: unknown[]) => {
        if (given[1] !== 4 && Atomics.load(begun, 0) === 0) {
          begin();
          for (const endMs = Date.now() + 50; Date.now() < endMs;) {
            original(...given);
          }
        }
        return original(...given);
      },
    };
  };
  const address = libc().calloc(1, 8);
  for (;;) {
    libc().view(address, 8);
  }
}
