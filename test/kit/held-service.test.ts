import assert from 'node:assert/strict';
import { it } from 'node:test';
import { SECOND_NS } from '../../src/agrona/internal.ts';
import { encodeSkipMessage } from '../../src/kit/encoding/mod.ts';
import { HeldService } from '../../src/kit/member/held-service.ts';
import { SocketAddress } from '../../src/platform/mod.ts';
import { endpointsOf } from '../../src/simulation/member-components.ts';
import { Site } from '../cluster/consensus/session-site.ts';
import { MEMBER } from '../security/keys.ts';

const REQUEST = encodeSkipMessage({ kind: 'ask', place: '128.0', memberId: 0, memberCount: 0 });

for (const [name, datagram, credentials, ends] of [
  ['ends for requests to skip', REQUEST, undefined, true],
  ['continues despite stray datagrams', new Uint8Array(40).fill(0x55), undefined, false],
  ['of a secured member continues despite requests without a key', REQUEST, MEMBER, false],
] as const) {
  it(`A hold ${name}`, (t) => {
    const onSecond = t.mock.fn();
    const site = new Site({ memberCount: 1, newService: () => new HeldService('it hangs', onSecond) }, credentials);
    assert.equal(site.leader.id, 0);
    const { network } = site.world.host('operator', { addresses: ['10.0.0.50'] }).process('skip').platform;
    const socket = network.openUdp({ bind: SocketAddress.of('10.0.0.50', 0) });
    const port = Number(endpointsOf('10.0.0.1').split(',')[1]!.split(':')[1]);
    const { memory } = network.createReceiveBatch(1, 256);
    new Uint8Array(memory.arrayBuffer, memory.byteOffset).set(datagram);
    for (let i = 0; i < 20; i++) {
      socket.send(memory, 0, datagram.length, SocketAddress.of('10.0.0.1', port));
      site.pass(SECOND_NS / 10);
    }
    assert.equal(
      onSecond.mock.calls.some((call) => call.arguments[0]),
      ends,
    );
  });
}
