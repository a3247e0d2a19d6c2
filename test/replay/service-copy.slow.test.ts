import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { FromCopy } from '../../src/replay/worker/copy-messages.ts';
import { ServiceCopy } from '../../src/replay/worker/service-copy.ts';

const PATIENCE_MS = 30_000;

/** Returns the first message of a copy of this service, while the event loop is blocked as in a member. */
function firstMessageOf(serviceModule: string): FromCopy | undefined {
  const copy = new ServiceCopy({ service: { serviceModule }, archiveDir: 'none', clusterDir: 'none' });
  const pause = new Int32Array(new SharedArrayBuffer(4));
  let message: FromCopy | undefined;
  for (const endMs = performance.now() + PATIENCE_MS; message === undefined && performance.now() < endMs;) {
    Atomics.wait(pause, 0, 0, 1);
    message = copy.take();
  }
  copy.close();
  return message;
}

describe('A copy of a service', () => {
  it('reports the error with which its thread fails', () => {
    const message = firstMessageOf("data:text/javascript,throw new Error('no table')");
    assert.equal(message?.kind, 'failed');
    assert.match(message.errors[0]!.message, /cannot be loaded: no table$/);
  });

  it('reports a thread that ends without an error, even to a member whose event loop is blocked', () => {
    const message = firstMessageOf('data:text/javascript,process.exit()');
    assert.equal(message?.kind, 'failed');
    assert.equal(message.errors[0]!.code, 'THREAD_ENDED');
  });
});
