import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { connect, serve, standby } from '../../src/kit/mod.ts';
import { parseMembers } from '../../src/launch/member-addresses.ts';
import { ledger } from '../kit/ledger.ts';

describe('The option members', () => {
  it('takes names and addresses, also with spaces around them', () => {
    const members = ['a:9000', ' ledger_1.example.:9000 ', '127.0.0.1:1', '[::1]:9000', '[fe80::1%eth0]:65531'];
    assert.deepEqual(
      parseMembers(members).map(({ host, port }) => `${host} ${port}`),
      ['a 9000', 'ledger_1.example. 9000', '127.0.0.1 1', '[::1] 9000', '[fe80::1%eth0] 65531'],
    );
  });

  it('says what is wrong with anything else', () => {
    for (const [member, message] of [
      ['http://localhost:9000', /'http:\/\/localhost:9000' is a URL, .* use httpClient/],
      ['HTTPS://localhost', /is a URL, but members talk UDP/],
      [new URL('ws://localhost:9000'), /is a URL, but members talk UDP/],
      ['udp://localhost:9000', /is a URL or a channel/],
      ['aeron:udp?endpoint=localhost:9000', /is a URL or a channel/],
      ['0=localhost:9000', /begins with the id of a member/],
      ['localhost:9000,localhost:9010', /names several members/],
      ['localhost:9000 localhost:9010', /names several members/],
      ['::1:9000', /needs brackets/],
      ['localhost:9000/api', /must have a host and a port/],
      ['ada@localhost:9000', /must have a host and a port/],
      ['localhost:65532', /a port from 1 to 65531/],
      [9000, /'9000' must have a host and a port/],
      [undefined, /'undefined' must have a host and a port/],
    ] as const) {
      assert.throws(() => parseMembers([member as string]), { code: 'CONFIGURATION', message });
    }
  });

  it('is checked before anything starts', async () => {
    const members = ['http://localhost:9000'];
    const refused = { code: 'CONFIGURATION', message: /is a URL/ };
    await assert.rejects(connect({ members, giveUpAfter: '1s' }), refused);
    await assert.rejects(serve(ledger, { member: 0, members, dir: 'never-made' }), refused);
    await assert.rejects(standby(ledger, { members, dir: 'never-made', module: './ledger.js' }), refused);
  });
});
