import assert from 'node:assert/strict';
import { it } from 'node:test';
import { DRIVER_OPTIONS } from '../../src/driver/internal.ts';
import { catchupChannelFor, withNetworkDefaults } from '../../src/launch/network-defaults.ts';
import type { Platform } from '../../src/platform/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';

function platformWith(variables: Record<string, string>): Platform {
  return new SimulatedWorld({ seed: 1 }).host('a', { variables }).process('test').platform;
}

it('drivers and their backup channels adapt to the network by default', () => {
  const driver = withNetworkDefaults({}, platformWith({}));
  assert.equal(driver.adaptiveCongestionControl, true);
  assert.equal(catchupChannelFor(driver, platformWith({})), 'aeron:udp?alias=backup');
  assert.equal(
    catchupChannelFor(driver, platformWith({ AERON_CLUSTER_BACKUP_CATCHUP_CHANNEL: 'aeron:udp' })),
    undefined,
  );
  assert.equal(catchupChannelFor({}, platformWith({})), undefined);
});

it('any option or variable for windows, NAKs or retransmissions keeps its effect', () => {
  const tuning = Object.entries(DRIVER_OPTIONS).filter(([name]) =>
    /^(adaptive|nak|retransmit|maxResend|initialWindow|congestionControlSupplier)/.test(name),
  );
  assert(tuning.length > 0);
  for (const [name, { variables }] of tuning) {
    assert.deepEqual(withNetworkDefaults({ [name]: 1 }, platformWith({})), { [name]: 1 });
    for (const variable of variables) {
      assert.deepEqual(withNetworkDefaults({}, platformWith({ [variable]: '1' })), {}, variable);
    }
  }
});
