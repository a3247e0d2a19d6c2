import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AtomicCounter } from '../../src/agrona/mod.ts';
import {
  type CongestionControl,
  outcomeForcesStatusMessage,
  outcomeWindowLength,
  packOutcome,
} from '../../src/driver/congestion-control/congestion-control.ts';
import {
  type CongestionControlParams,
  checkCongestionControl,
  newCongestionControl,
} from '../../src/driver/congestion-control/congestion-control-supplier.ts';

const TERM_LENGTH = 256 * 1024;
const MTU = 1000;
const SECOND_NS = 1_000_000_000;
const DEFAULTS = {
  congestionControlSupplier: 'static',
  cubicMeasureRtt: false,
  cubicInitialRttNs: 100_000,
  cubicTcpMode: false,
};

/** Congestion control with a window of up to 100 packets, and its counters. */
function make(given: Partial<CongestionControlParams> = {}) {
  const counters = new Map<string, number | 'closed'>();
  const newCounter = (name: string) => {
    counters.set(name, 0);
    return {
      setRelease: (value: number) => counters.set(name, value),
      close: () => counters.set(name, 'closed'),
    } as unknown as AtomicCounter;
  };
  const control = newCongestionControl({
    name: 'cubic',
    defaults: DEFAULTS,
    termLength: TERM_LENGTH,
    mtuLength: MTU,
    windowLength: 100 * MTU,
    nowNs: 0,
    newCounter,
    ...given,
  });
  return { control, counters };
}

/** Returns the window after another look at the image. */
function lookAt(control: CongestionControl, seconds: number, isLost = false): number {
  return outcomeWindowLength(control.onTrackRebuild(seconds * SECOND_NS, 0, 0, 0, 0, 0, isLost));
}

describe('congestion control', () => {
  it('uses a static window unless the channel or the driver option says otherwise', () => {
    const suppliers = ['static', 'io.aeron.driver.DefaultCongestionControlSupplier', 'cubic'];
    for (const [i, name] of [undefined, undefined, 'static'].entries()) {
      const defaults = { ...DEFAULTS, congestionControlSupplier: suppliers[i]! };
      const { control, counters } = make({ name, defaults });
      const outcome = control.onTrackRebuild(0, 0, 0, 0, 0, 0, true);
      assert.equal(control.initialWindowLength(), 100 * MTU);
      assert.equal(control.maxWindowLength(), 100 * MTU);
      assert.equal(outcomeWindowLength(outcome), 100 * MTU);
      assert.equal(outcomeForcesStatusMessage(outcome), false);
      assert.equal(control.shouldMeasureRtt(0), false);
      assert.equal(counters.size, 0);
    }
    for (const supplier of ['cubic', 'io.aeron.driver.ext.CubicCongestionControlSupplier']) {
      const { counters } = make({ name: undefined, defaults: { ...DEFAULTS, congestionControlSupplier: supplier } });
      assert.deepEqual([...counters.keys()], ['rcv-cc-cubic-rtt', 'rcv-cc-cubic-wnd']);
    }
  });

  it('starts cubic with ten packets at most, and lets it grow once per initial round-trip time', () => {
    assert.equal(make({ windowLength: 3 * MTU }).control.initialWindowLength(), 3 * MTU);
    const { control } = make({ defaults: { ...DEFAULTS, cubicInitialRttNs: SECOND_NS } });
    // 100 + 0.4 * (seconds - cbrt(50))^3
    assert.deepEqual(
      [1, 1.25, 2.25, 2.5].map((seconds) => lookAt(control, seconds) / MTU),
      [10, 95, 95, 100],
    );
  });

  it('opens the window to no more than half a term', () => {
    for (const name of ['static', 'cubic']) {
      assert.equal(make({ name, windowLength: TERM_LENGTH }).control.maxWindowLength(), TERM_LENGTH / 2);
    }
  });

  it('refuses an unknown name, and lists the known ones', () => {
    for (const name of ['reno', '', 'STATIC']) {
      assert.throws(() => make({ name }), { code: 'INVALID_CHANNEL', message: /cc=static or cc=cubic/ });
      assert.throws(() => checkCongestionControl(name), { code: 'INVALID_CHANNEL' });
    }
    checkCongestionControl('static');
    checkCongestionControl('cubic');
  });

  it('packs the window and the force flag into one number', () => {
    for (const windowLength of [0, 1408, 512 * 1024 * 1024]) {
      for (const isForced of [false, true]) {
        const outcome = packOutcome(windowLength, isForced);
        assert.equal(outcomeWindowLength(outcome), windowLength);
        assert.equal(outcomeForcesStatusMessage(outcome), isForced);
      }
    }
  });
});

describe('CUBIC congestion control', () => {
  it('reduces its window by a fifth at each loss, recovers within seconds, and then probes for more', () => {
    const { control, counters } = make();
    assert.equal(control.initialWindowLength(), 10 * MTU);
    assert.equal(lookAt(control, 10), 100 * MTU);
    assert.equal(lookAt(control, 10, true), 80 * MTU);
    assert.equal(lookAt(control, 10, true), 64 * MTU);
    assert.equal(counters.get('rcv-cc-cubic-wnd'), 64 * MTU);
    // It takes cbrt(80 * 0.2 / 0.4) = 3.4 s to be where the last loss was.
    assert.equal(lookAt(control, 12), 79 * MTU);
    assert.equal(lookAt(control, 13.42), 80 * MTU);
    assert.equal(lookAt(control, 16), 86 * MTU);
    assert.equal(lookAt(control, 20), 100 * MTU, 'the longest window');
    control.close();
    assert.deepEqual([...counters.values()], ['closed', 'closed']);
  });

  it('sends a status message at once when the window shrinks, and for each packet while it has only one', () => {
    const { control } = make({ windowLength: 2 * MTU });
    const isForced = (nowNs: number, consumed: number, isLost: boolean) =>
      outcomeForcesStatusMessage(control.onTrackRebuild(nowNs, consumed, 0, 0, 0, 0, isLost));
    assert.equal(isForced(1, 32, false), false);
    assert.equal(isForced(2, 32, true), true);
    for (let i = 0; i < 20; i++) {
      assert.equal(lookAt(control, 0, true), MTU);
    }
    assert.equal(isForced(3, 0, false), false);
    assert.equal(isForced(4, 32, false), true);
  });

  it('measures the round-trip time on request, and ignores impossible measurements', () => {
    const { control, counters } = make({ defaults: { ...DEFAULTS, cubicMeasureRtt: true } });
    const address = { host: '10.0.0.1', port: 1 } as never;
    assert.equal(make().control.shouldMeasureRtt(SECOND_NS), false);
    assert.equal(control.shouldMeasureRtt(SECOND_NS), true);
    control.onRttMeasurementSent(SECOND_NS);
    assert.equal(control.shouldMeasureRtt(SECOND_NS + 400_000), false);
    for (const rttNs of [-5, 0, 2 ** 62, Number.NaN]) {
      control.onRttMeasurement(SECOND_NS, rttNs, address);
      assert.equal(counters.get('rcv-cc-cubic-rtt'), 0);
    }
    control.onRttMeasurement(SECOND_NS, 1_000_000, address);
    assert.equal(counters.get('rcv-cc-cubic-rtt'), 1_000_000);
    assert.equal(control.shouldMeasureRtt(SECOND_NS + 4_000_000), false);
    assert.equal(control.shouldMeasureRtt(SECOND_NS + 4_000_001), true);
  });

  it('grows at least as fast as TCP in TCP mode, and never beyond the maximum window', () => {
    const tcp = make({ defaults: { ...DEFAULTS, cubicTcpMode: true, cubicInitialRttNs: SECOND_NS / 50 } }).control;
    const plain = make().control;
    for (const control of [tcp, plain]) {
      lookAt(control, 10);
      lookAt(control, 10, true);
    }
    // 80 packets and a third of one for each round trip.
    assert.equal(lookAt(tcp, 11), 96 * MTU);
    assert.equal(lookAt(plain, 11), 93 * MTU);
    assert.equal(lookAt(tcp, 12), 100 * MTU);
  });
});
