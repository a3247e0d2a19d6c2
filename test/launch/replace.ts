import { syncBuiltinESMExports } from 'node:module';
import type { TestContext } from 'node:test';
import { partOf } from '../client/manual-platform.ts';

/** Replaces properties of an object, such as a module of Node.js, until the test ends. */
export function replace(t: TestContext, module: object, changes: object): void {
  const assign = (values: object) => {
    Object.assign(module, values);
    syncBuiltinESMExports();
  };
  const [originals] = partOf(module, changes);
  t.after(() => assign(originals));
  assign(changes);
}

let loads = 0;

/** Runs a module of src/launch again, as a new thread would. */
export function loadAgain(name: string) {
  return import(new URL(`../../src/launch/${name}.js?${++loads}`, import.meta.url).href);
}
