import { queryObjects } from 'node:v8';

/** Frees all unreachable objects of this thread. `queryObjects` begins with a full collection, and needs no V8 flag. */
export function collectGarbage(): void {
  queryObjects(class {});
}
