import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { BroadcastReceiver, CopyBroadcastReceiver } from '../../src/agrona/internal.ts';
import { CncFile } from '../../src/protocol/internal.ts';
import { DIRECTORY, Event, MS } from './command-client.ts';
import { IPC, SteppedDriver } from './stepped-driver.ts';

/** Sends 100 commands, and returns how many of them the next duty cycle answers. */
function answersOfOneCycle(driver: SteppedDriver): number {
  for (let i = 0; i < 100; i++) {
    driver.client.addSubscription(IPC);
  }
  driver.cycle();
  return driver.told(Event.ON_SUBSCRIPTION_READY).length;
}

describe('a burst of commands', () => {
  it('is answered in batches', () => {
    assert.equal(answersOfOneCycle(new SteppedDriver()), 64);
  });

  it('does not lap a client that reads one event per millisecond', () => {
    const driver = new SteppedDriver();
    const cncFile = CncFile.tryMap(driver.platform, DIRECTORY);
    assert(cncFile instanceof CncFile);
    const slow = new CopyBroadcastReceiver(new BroadcastReceiver(cncFile.toClientsBuffer));
    let readLength = 0;
    for (let ms = 0; ms < 1000; ms++) {
      while (driver.client.toDriver.size() < 100_000) {
        driver.client.addSubscription(`aeron:${'x'.repeat(1000)}`);
      }
      driver.world.advance(MS);
      driver.cycle();
      driver.client.poll();
      slow.receive((_type, _buffer, _index, length) => {
        readLength += length;
      });
    }
    assert(readLength > cncFile.toClientsBuffer.capacity, `${readLength} bytes`);
    driver.pass(0, 6000 * MS);
    assert.equal(answersOfOneCycle(driver), 64);
  });
});
