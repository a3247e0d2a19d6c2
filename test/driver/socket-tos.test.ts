import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ChannelUriStringBuilder } from '../../src/protocol/mod.ts';
import { DriverSite } from './driver-site.ts';

describe('so-tos', () => {
  it("marks the sockets of a channel and its destinations, and overrides the driver's option", (test) => {
    const site = new DriverSite();
    const node = site.launch({ socketTos: 32 });
    const { mock } = test.mock.method(node.driver.driver.options.platform!.network, 'openUdp');
    node.publish('endpoint=h1:9000|so-tos=184');
    node.publish('endpoint=h1:9001|so-tos=0');
    node.subscribe('endpoint=h1:9002');
    node.subscribe('control-mode=manual|so-tos=40').asyncAddDestination('aeron:udp?endpoint=h1:9003');
    site.until(() => mock.callCount() === 4);
    assert.deepEqual(
      mock.calls.map((call) => call.arguments[0].typeOfService ?? 0),
      [184, 0, 32, 40],
    );
  });

  it('is refused when it is no byte, or differs from that of a shared socket', () => {
    const node = new DriverSite().launch();
    for (const add of [node.publish, node.subscribe]) {
      assert.throws(() => add('endpoint=h1:9000|so-tos=256'), /from 0 to 255: so-tos=256/);
      add('endpoint=h1:9000|so-tos=184');
      add('endpoint=h1:9000');
      assert.throws(() => add('endpoint=h1:9000|so-tos=0'), /so-tos=0 does not match existing value of 184/);
    }
  });

  it('is written and kept by the channel builder', () => {
    const channel = new ChannelUriStringBuilder().media('udp').socketTos(184).build();
    assert.equal(new ChannelUriStringBuilder(channel).build(), 'aeron:udp?so-tos=184');
    assert.throws(() => new ChannelUriStringBuilder().socketTos(-1), { code: 'INVALID_CHANNEL' });
  });
});
