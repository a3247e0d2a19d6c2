import '../../samples/shop/src/shop.test.ts';
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { authenticate, routes } from '../../samples/shop/src/gateway.ts';

describe('The login of the shop', () => {
  const logIn = (body: string, headers = {}) =>
    routes(new Request('http://localhost/login', { method: 'POST', body, headers }));
  const cookieOf = async (name: string) =>
    (await logIn(JSON.stringify({ name })))!.headers.get('Set-Cookie')!.split(';')[0]!;
  const userOf = (cookie: string) => authenticate(new Request('http://localhost/', { headers: { cookie } }))?.id;

  it('accepts only the cookies that it has signed', async () => {
    const [ada, bob] = [await cookieOf('ada; é'), await cookieOf('bob')];
    assert.equal(userOf(`theme=dark; ${ada}`), 'ada; é');
    assert.equal(userOf(`${ada.split('.')[0]}.${bob.split('.')[1]}`), undefined);
    assert.equal(userOf(ada.slice(0, -1)), undefined);
  });

  it('accepts the value of such a cookie as a bearer token', async () => {
    const token = (await cookieOf('ada')).replace('session=', '');
    const bearerOf = (text: string) =>
      authenticate(new Request('http://localhost/', { headers: { Authorization: `Bearer ${text}` } }))?.id;
    assert.deepEqual([bearerOf(token), bearerOf(`e${token}`)], ['ada', undefined]);
  });

  it('refuses malformed and long requests, and those of other sites', async () => {
    assert.equal((await logIn('{'))?.status, 400);
    assert.equal((await logIn(' '.repeat(2000), { 'Content-Length': '2000' }))?.status, 413);
    assert.equal((await logIn('{"name":"ada"}', { 'Sec-Fetch-Site': 'cross-site' }))?.status, 403);
  });
});
