export { setImmediate as turn } from 'node:timers/promises';

/** Reads a live query in the background. */
export function collect<Value>(watched: AsyncIterable<Value>): { values: Value[]; ended: Promise<void> } {
  const values: Value[] = [];
  const ended = (async () => {
    for await (const value of watched) {
      values.push(value);
    }
  })();
  ended.catch(() => {}); // The test awaits it later.
  return { values, ended };
}
