import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { DriverEngine } from '../../src/driver/internal.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';
import { ErrorCode } from '../../src/protocol/internal.ts';
import { DriverFixture, Event } from './command-client.ts';

const CHANNEL = 'aeron:udp?endpoint=10.0.0.1:9000';

describe('a request for transport security', () => {
  for (const parameter of ['ats=true', 'ats=TRUE', 'tls=1', 'ssl-key=secret']) {
    it(`is refused in a channel: ${parameter}`, (t) => {
      const fixture = new DriverFixture();
      t.after(() => fixture.close());
      const client = fixture.client();
      const channel = `${CHANNEL}|${parameter}`;
      for (const id of [client.addPublication(channel), client.addSubscription(channel)]) {
        const { errorCode, errorMessage } = client.refusal(id);
        assert.equal(errorCode, ErrorCode.INVALID_CHANNEL);
        assert.match(errorMessage, new RegExp(`'${parameter.split('=')[0]}' asks for transport security`));
      }
      assert.equal(client.answer(client.addSubscription(`${CHANNEL}|ats=false`)).type, Event.ON_SUBSCRIPTION_READY);
    });
  }

  it("is refused in the driver's environment", () => {
    const { platform } = new SimulatedWorld({ seed: 1 }).host('a').process('driver');
    const environment = new Map([['AERON_TRANSPORT_SECURITY_CONF_FILE', 'ats.conf']]);
    assert.throws(() => DriverEngine.launch({ platform }, { environment }), {
      code: 'CONFIGURATION',
      message: /AERON_TRANSPORT_SECURITY_CONF_FILE\) = ats.conf asks for transport security/,
    });
  });
});
