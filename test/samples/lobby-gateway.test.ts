import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { describe, it, type TestContext } from 'node:test';
import { gatewayOf } from '../../samples/lobby/gateway.ts';
import { tokenFor } from '../../samples/lobby/sessions.ts';

const SECRET = 'of this test';

/** Starts the gateway with a client whose `stay` answers as the test says. Returns a function that makes that call. */
async function started(t: TestContext, stay: (input: unknown, options: { user: unknown }) => Promise<void>) {
  const server = gatewayOf({ follow() {}, stay } as never, SECRET).listen(0, '127.0.0.1');
  t.after(() => {
    server.close();
    server.closeAllConnections();
  });
  await once(server, 'listening');
  return async (token: string, player: string) => {
    const response = await fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}/stay`, {
      method: 'POST',
      headers: { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json' },
      body: JSON.stringify({ player }),
    });
    await response.text();
    return response.status;
  };
}

describe('The gateway of the lobby', () => {
  it('lets players act in their own name only, with a valid token', async (t) => {
    const users: unknown[] = [];
    const stay = await started(t, async (_input, { user }) => void users.push(user));
    const token = tokenFor('ada', SECRET);
    assert.equal(await stay(token, 'ada'), 204);
    assert.equal(await stay(token, 'bob'), 204);
    assert.deepEqual(users, [{ id: 'ada' }, { id: 'ada' }]);
    assert.equal(await stay(token.replace('ada', 'bob'), 'bob'), 401);
    for (const wrong of ['', token.slice(0, -1), tokenFor('ada', 'another'), tokenFor('ada', SECRET, Date.now() - 1)]) {
      assert.equal(await stay(wrong, 'ada'), 401);
    }
  });

  it('refuses the eleventh request of a player, and serves the others meanwhile', async (t) => {
    let answer = () => {};
    const answered = new Promise<void>((resolve) => (answer = resolve));
    let isHolding = true;
    const stay = await started(t, async () => (isHolding ? answered : undefined));
    const calls = Array.from({ length: 11 }, () => stay(tokenFor('ada', SECRET), 'ada'));
    assert.equal(await Promise.race(calls), 429);
    isHolding = false;
    assert.equal(await stay(tokenFor('bob', SECRET), 'bob'), 204);
    answer();
    assert.deepEqual((await Promise.all(calls)).sort(), [...Array(10).fill(204), 429]);
  });
});
