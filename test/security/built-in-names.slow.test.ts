import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AnyService } from '../../src/kit/definition/mod.ts';
import { EFFECTS } from '../../src/kit/encoding/mod.ts';
import { RELEASE_CALL } from '../../src/kit/host/mod.ts';
import { handler } from '../../src/kit/http/mod.ts';
import { defineService, effect, type FollowOptions } from '../../src/kit/mod.ts';
import { issue, MEMBER } from './keys.ts';
import { SecuredCluster } from './secured-cluster.ts';
import { ADA, VISITOR } from './wallets.ts';

const shop = defineService({
  name: 'shop',
  state: () => ({}),
  effects: { charge: effect<number>() },
  commands: { order: { access: 'anyone', handle: (_state, cents: number, ctx) => void ctx.effect('charge', cents) } },
});

describe('built-in names', () => {
  for (const [peer, isWorker] of [
    ['worker:a', true],
    ['operator:a', true],
    [undefined, true],
    ['client:a', false],
    ['gateway:a', false],
  ] as const) {
    it(`are closed to the users of ${peer ?? 'an unsecured program'}, which ${isWorker ? 'may' : 'may not'} follow effects`, async () => {
      const site = new SecuredCluster(peer && MEMBER, 1, {}, shop);
      const client = await site.host(peer && issue(peer)).connect<typeof shop & AnyService>();
      await site.settled(client.order(1));
      const follow = (options: FollowOptions) =>
        client
          .follow(EFFECTS, { ...options, after: 0 })
          [Symbol.asyncIterator]()
          .next()
          .then(
            () => 'woken',
            ({ code }) => code,
          );
      assert.deepEqual(await site.settled(Promise.all([{}, ADA, VISITOR].map(follow))), [
        isWorker ? 'woken' : 'FORBIDDEN_CALL',
        'FORBIDDEN_CALL',
        'FORBIDDEN_CALL',
      ]);
      const handle = handler(client);
      for (const name of [EFFECTS, RELEASE_CALL, 'close', 'follow', 'on', 'constructor', '__proto__']) {
        const response = await site.settled(handle(new Request(`http://localhost/${name}`, { method: 'POST' })));
        assert.equal(response.status, 404, name);
      }
    });
  }
});
