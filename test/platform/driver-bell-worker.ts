import { workerData } from 'node:worker_threads';
import { nativePlatform } from '../../src/platform/native/mod.ts';

/** Copies the first word to the second until it is negative. Only the bell ends its sleeps. */
const { name, words } = workerData as { name: string; words: Int32Array };
const bell = nativePlatform().doorbell(name)!.driver!;
const poller = nativePlatform().network.createPoller();
bell.attach(poller);
bell.register(2);
for (;;) {
  bell.clear();
  const value = Atomics.load(words, 0);
  if (value < 0) {
    break;
  }
  Atomics.store(words, 1, value);
  Atomics.notify(words, 1);
  poller.wait(120e9);
}
