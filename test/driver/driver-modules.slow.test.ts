import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Aeron, MediaDriver, messages, send } from '../../src/mod.ts';
import { freePort } from '../ports.ts';

const url = (name: string) => new URL(`./modules/${name}.js`, import.meta.url).href;

describe('The modules of a launched driver', () => {
  it('are loaded into its thread', async () => {
    const errors: unknown[] = [];
    await using driver = await MediaDriver.launchEmbedded({
      nameResolverModule: url('directory'),
      flowControlModule: url('rate-limit'),
      congestionControlModule: url('halving'),
      errorHandler: (error) => void errors.push(error),
    });
    await using aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });
    const channel = `aeron:udp?endpoint=pricing:${freePort()}|term-length=64k|so-tos=184`;
    const subscription = await aeron.addSubscription(`${channel}|cc=halving`, 1);
    await assert.rejects(aeron.addPublication(`${channel}|fc=rate`, 1), /use fc=rate,<bytes per second>/);
    await send(await aeron.addPublication(`${channel}|fc=rate,1000000`, 1), 'hello');
    for await (const { data } of messages(subscription)) {
      assert.equal(new TextDecoder().decode(data), 'hello');
      break;
    }
    assert.doesNotMatch(errors.join(), /congestion control/);
  });

  it('prevent its start if they cannot be loaded', async () => {
    await assert.rejects(MediaDriver.launchEmbedded({ flowControlModule: url('missing') }), {
      code: 'CONFIGURATION',
      message: /flowControlModule .*missing\.js cannot be loaded/,
    });
    await assert.rejects(
      MediaDriver.launchEmbedded({ nameResolverModule: 'data:text/javascript,export default {}' }),
      /must be a function that returns a NameResolver/,
    );
  });
});
