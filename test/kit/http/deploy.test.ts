import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { loadRelease } from '../../../src/kit/code/release/mod.ts';
import { handler } from '../../../src/kit/http/mod.ts';
import { feesRelease } from '../releases/fees.ts';
import { releaseSite } from '../releases/release-site.ts';

describe('a running gateway', () => {
  it('serves a command that a deploy has added', () => {
    const { site, open } = releaseSite({ members: 1 });
    return site.play(async () => {
      const [{ deploy }, { client }] = [await open(), await open('client:web')];
      const handle = handler(client, { service: loadRelease(feesRelease(1)), deadline: '1h' });
      const statusOf = async (name: string) =>
        (await handle(new Request(`http://localhost/${name}`, { method: 'POST' }))).status;
      assert.deepEqual([await statusOf('totals'), await statusOf('refund')], [200, 404]);
      await deploy(feesRelease(1, { parts: 'commands: { refund: () => 1 }' }));
      assert.deepEqual([await statusOf('totals'), await statusOf('refund')], [200, 200]);
    });
  });
});
