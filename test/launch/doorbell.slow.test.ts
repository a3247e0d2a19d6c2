import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { describe, it } from 'node:test';
import { promisify } from 'node:util';
import { Aeron, type Message, messages, send } from '../../src/client/mod.ts';
import { MediaDriver } from '../../src/launch/mod.ts';
import type { Platform } from '../../src/platform/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { freePort } from '../ports.ts';

const CLIENTS = 12;
const ROUNDS = 100;

/** The native platform, but a client that sleeps until the bell rings has no timer that would wake it in the end. */
function withoutRescue(): Platform {
  const platform = nativePlatform();
  const { scheduler } = platform;
  const after: typeof scheduler.after = (delayMs, callback, options) =>
    delayMs === 16 ? { cancel: () => {} } : scheduler.after(delayMs, callback, options);
  return Object.create(platform, { scheduler: { value: { soon: scheduler.soon, after } } });
}

const text = ({ data }: Message) => new TextDecoder().decode(data);

describe('the doorbell of a media driver in a worker thread', () => {
  it('wakes each client for each message', async () => {
    await using driver = await MediaDriver.launchEmbedded();
    const { aeronDirectoryName } = driver;
    const platform = withoutRescue();
    const talk = async (streamId: number) => {
      using aeron = await Aeron.connect({ aeronDirectoryName, platform });
      const channel = `aeron:udp?endpoint=localhost:${freePort()}`;
      const subscription = await aeron.addSubscription(channel, streamId);
      const publication = await aeron.addPublication(channel, streamId);
      const received = messages(subscription);
      for (let i = 0; i < ROUNDS; i++) {
        await send(publication, `${streamId}: ${i}`);
        assert.equal(text((await received.next()).value!), `${streamId}: ${i}`);
      }
    };
    await Promise.all(Array.from({ length: CLIENTS }, (_, i) => talk(i + 1)));
  });

  it('is removed with the driver, and clients notice the end of the driver without it', async () => {
    const driver = await MediaDriver.launchEmbedded();
    const { aeronDirectoryName } = driver;
    const lost = new Promise<unknown>((resolve, reject) => {
      // A client at rest does not keep the process alive.
      const timer = setTimeout(reject, 30_000, new Error('the client has not noticed the end of its driver'));
      const errorHandler = (error: unknown) => {
        clearTimeout(timer);
        resolve(error);
      };
      Aeron.connect({ aeronDirectoryName, errorHandler }).then(() => driver.close(), reject);
    });
    assert.equal(((await lost) as { code: string }).code, 'DRIVER_TIMEOUT');
    assert.equal(nativePlatform().doorbell(aeronDirectoryName), undefined);
  });

  it('is not needed by a client in another process', async () => {
    await using driver = await MediaDriver.launchEmbedded();
    const { aeronDirectoryName } = driver;
    using aeron = await Aeron.connect({ aeronDirectoryName });
    const channel = `aeron:udp?endpoint=localhost:${freePort()}`;
    const program = `
      import { Aeron, messages } from '${new URL('../../src/mod.js', import.meta.url)}';
      const aeron = await Aeron.connect({ aeronDirectoryName: '${aeronDirectoryName}' });
      for await (const { data } of messages(await aeron.addSubscription('${channel}', 1))) {
        console.log(aeron.context.platform.doorbell('${aeronDirectoryName}'), new TextDecoder().decode(data));
        break;
      }
      aeron.close();`;
    const child = promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], { timeout: 240_000 });
    await send(await aeron.addPublication(channel, 1), 'hello');
    assert.equal((await child).stdout, 'undefined hello\n');
  });
});
