import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { earlierRelease, skipWithoutHistory } from '../../scripts/earlier-release.ts';
import type * as Http from '../../src/kit/http/mod.ts';
import type * as Kit from '../../src/kit/mod.ts';
import { watch } from '../../src/kit/mod.ts';
import { socketClient } from '../../src/kit/remote/mod.ts';
import { simulate } from '../../src/kit/testing/mod.ts';
import { directory } from '../cli/directory-service.ts';
import { served, temporaryDirectory } from '../kit/history/served.ts';
import { listen } from '../kit/sockets/gateways.ts';
import { Place } from '../robustness/place.ts';

const module = new URL('../cli/directory-service.js', import.meta.url);
const ADA = { id: 1, email: 'ada@example.com', password: 'secret' };
const LOGINS = [() => undefined, () => ({ id: 'web' })];
const FORBIDDEN = { code: 'FORBIDDEN_CALL' };

describe("the access rule 'server', in a real cluster without security", () => {
  const place = new Place();
  let site: Awaited<ReturnType<typeof served<typeof directory>>>;

  before(async () => {
    site = await served(place, directory, module, temporaryDirectory(place));
    await site.client.add([ADA]);
  });
  after(() => place.clear());

  it('is not served over a WebSocket', async (context) => {
    assert.deepEqual(await site.client.login(ADA.email), ADA);
    for (const authenticate of LOGINS) {
      const { url } = await listen(context, site.client, { service: directory, authenticate });
      await using browser = socketClient<typeof directory>(url);
      await assert.rejects(browser.login(ADA.email), FORBIDDEN);
      await assert.rejects(browser.add([]), FORBIDDEN);
      await assert.rejects(watch(browser).login(ADA.email).next(), FORBIDDEN);
      await assert.rejects(browser.follow('resets')[Symbol.asyncIterator]().next(), FORBIDDEN);
    }
  });

  it('is not served by a gateway of the previous release', { skip: skipWithoutHistory() }, async () => {
    const load = (file: string) => import(pathToFileURL(join(earlierRelease()!, file)).href);
    const { connect }: typeof Kit = await load('kit.js');
    const { handler }: typeof Http = await load('kit-http.js');
    await using client = await connect<typeof directory>({ members: site.members, maxMessageLength: 8192 });
    assert.deepEqual(await client.login(ADA.email), ADA);
    const init = { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: `"${ADA.email}"` };
    for (const authenticate of LOGINS) {
      const response = await handler(client, { authenticate })(new Request('http://localhost/login', init));
      assert.equal(response.status, 403);
    }
  });
});

it("the access rule 'server' holds in a simulation", () =>
  simulate(directory, {
    seeds: 1,
    steps: 2,
    faults: [],
    async workload(client) {
      assert.equal(await client.add([]), 0);
      await assert.rejects(client.login(ADA.email, { user: null }), FORBIDDEN);
    },
  }));
