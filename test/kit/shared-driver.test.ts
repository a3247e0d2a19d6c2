import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { describe, it } from 'node:test';
import { SharedDriver } from '../../src/launch/connection/shared-driver.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { collectGarbage } from '../collect-garbage.ts';
import { SimulatedService } from './simulated-service.ts';
import { tally } from './tally.ts';

const place = {
  platform: nativePlatform(),
  members: 'a:9000',
  timeouts: 'upstream',
  aeronDirectoryName: undefined,
} as const;
const { signal } = new AbortController();

describe('The clients of a service in one process', () => {
  it('do not keep a simulated world alive in which they were never closed', async () => {
    const world = await (async () => {
      const simulated = new SimulatedService(tally, { seed: 1, memberCount: 1 });
      await simulated.connect();
      return new WeakRef(simulated.world);
    })();
    await new Promise(setImmediate);
    collectGarbage();
    assert(world.deref() === undefined);
  });

  it('share a media driver and an Aeron client, which close with the last of them', async () => {
    const [driver, same, other] = await Promise.all([
      SharedDriver.enter(place),
      SharedDriver.enter(place),
      SharedDriver.enter({ ...place, members: 'b:9000' }),
    ]);
    assert.equal(driver, same);
    assert.notEqual(driver, other);
    await other.leave();
    const [aeron, sameAeron] = await Promise.all([1, 2].map(() => driver.open(signal, async (each) => each)));
    assert.equal(aeron, sameAeron);
    await driver.leave();
    assert(!aeron!.isClosed);
    await driver.leave();
    assert(aeron!.isClosed);
    assert.throws(() => readdirSync(aeron!.context.aeronDirectoryName), { code: 'ENOENT' });
  });

  it('get a further driver when one is full, and also take turns with the clients of the first', async () => {
    const drivers = await Promise.all(Array.from({ length: 251 }, () => SharedDriver.enter(place)));
    const [first] = drivers;
    const last = drivers.at(-1)!;
    assert.equal(new Set(drivers).size, 2);
    assert.notEqual(first, last);
    assert.equal(first!.openings, last.openings);
    await first!.leave();
    const next = await SharedDriver.enter(place);
    assert.equal(next, first, 'a place that has become free is used again');
    await Promise.all([...drivers.slice(1), next].map((driver) => driver.leave()));
  });

  it('open at most eight sessions at a time, also when some are cancelled', async () => {
    const driver = await SharedDriver.enter(place);
    const opened: number[] = [];
    const ends: (() => void)[] = [];
    const giveUp = new AbortController();
    const all = Array.from({ length: 20 }, (_, index) =>
      driver.open(index === 9 ? giveUp.signal : signal, () => {
        opened.push(index);
        return new Promise<void>((resolve) => ends.push(resolve));
      }),
    );
    const given = assert.rejects(all[9]!, { message: 'too late' });
    const settle = () => new Promise((resolve) => setImmediate(resolve));
    while (ends.length < 8) {
      await settle();
    }
    giveUp.abort(new Error('too late'));
    await given;
    assert.deepEqual(opened, [0, 1, 2, 3, 4, 5, 6, 7]);
    ends.shift()!();
    await settle();
    assert.deepEqual(opened.slice(8), [8]);
    for (ends.shift()!(); opened.length < 19; ends.shift()?.()) {
      await settle();
    }
    for (const end of ends) {
      end();
    }
    await Promise.all(all.filter((_, index) => index !== 9));
    assert.deepEqual(opened.slice(8), [8, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19]);
    await driver.leave();
  });
});
