import { MediaDriver } from 'aeron-ts';

await using driver = await MediaDriver.launchEmbedded({
  flowControlModule: './rate-limit.js',
  congestionControlModule: './halving.js',
});
