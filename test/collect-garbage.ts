import assert from 'node:assert/strict';
import { Session } from 'node:inspector';

/** Frees all unreachable objects of this thread. A query for objects begins with a synchronous full collection, and needs no V8 flag. */
export function collectGarbage(): void {
  const session = new Session();
  session.connect();
  session.post('Runtime.evaluate', { expression: '({})' }, (_, { result }) => {
    session.post('Runtime.queryObjects', { prototypeObjectId: result.objectId! }, assert.ifError);
  });
  session.disconnect();
}
