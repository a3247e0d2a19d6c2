import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ReceiverStatus } from '../../src/driver/mod.ts';
import { DriverSite } from './driver-site.ts';
import directory from './modules/directory.ts';
import halving from './modules/halving.ts';
import rateLimit from './modules/rate-limit.ts';

const TO_FIRST = 'endpoint=10.0.0.1:9000';

function fail(): never {
  throw new Error('broken');
}

describe('A custom name resolver', () => {
  it('translates whole endpoints and hosts, and leaves the rest to the system', () => {
    const site = new DriverSite();
    const node = site.launch({ customNameResolver: directory });
    assert.equal(site.transfer(node.publish('endpoint=quotes'), node.subscribe('endpoint=127.0.0.1:20121'), 1), 1);
    assert.equal(node.subscribe('endpoint=h1:9000').resolvedEndpoint(), '10.0.0.1:9000');
  });

  for (const isDestination of [false, true]) {
    it(`is asked again for a silent ${isDestination ? 'destination' : 'endpoint'}, even after it threw`, () => {
      const site = new DriverSite();
      const subscription = site.launch().subscribe(TO_FIRST);
      let again: () => string = fail;
      const node = site.launch({
        customNameResolver: () => ({ lookup: (_value, _name, isRepeated) => (isRepeated ? again() : 'h1:9001') }),
      });
      const publication = node.publish(isDestination ? 'control-mode=manual' : 'endpoint=quotes');
      if (isDestination) {
        publication.asyncAddDestination('aeron:udp?endpoint=quotes');
      }
      site.until(() => /endpoint=quotes: the custom name resolver failed in lookup: broken/.test(node.errors()));
      again = () => 'h1:9000';
      assert.equal(site.transfer(publication, subscription, 1), 1);
    });
  }

  it('fails only the channel that it cannot resolve, and is closed with the driver', (test) => {
    const site = new DriverSite();
    const close = test.mock.fn();
    const node = site.launch({ customNameResolver: () => ({ resolve: fail, close }) });
    assert.throws(() => node.publish('endpoint=x:1'), /endpoint=x: the custom name resolver failed in resolve: broken/);
    assert.equal(site.transfer(node.publish(TO_FIRST), node.subscribe(TO_FIRST), 1), 1);
    node.driver.close();
    assert.equal(close.mock.callCount(), 1);
  });

  it('prevents the start if it cannot be created, or was not loaded', () => {
    const site = new DriverSite();
    assert.throws(() => site.launch({ customNameResolver: fail }), { code: 'MODULE_FAILED', message: /broken/ });
    assert.throws(() => site.launch({ customNameResolver: () => ({}) }), /with the method resolve or lookup/);
    assert.throws(() => site.launch({ nameResolverModule: 'x.js' }), /give an engine its customNameResolver/);
  });
});

describe('Custom flow control', () => {
  it('limits the publications that it takes, refuses some, and leaves the others alone', () => {
    const site = new DriverSite();
    const node = site.launch({ customFlowControl: rateLimit });
    assert.throws(() => node.publish(`${TO_FIRST}|fc=rate`), /flow control of stream 1 .* created: use fc=rate,/);
    assert.throws(() => node.publish(`${TO_FIRST}|fc=other`), /unsupported unicast flow control/);
    const count = site.transfer(node.publish(`${TO_FIRST}|fc=rate,20480`), node.subscribe(TO_FIRST), 200);
    assert(count >= 58 && count <= 62, `${count} KiB in three seconds`);
    assert.equal(site.transfer(node.publish('endpoint=h1:9001'), node.subscribe('endpoint=h1:9001'), 200), 200);
  });

  it('sees receivers, decides when they are enough, and cannot overrun them', (test) => {
    const site = new DriverSite();
    const receiver = site.launch();
    const seen = new Map<string, ReceiverStatus>();
    const close = test.mock.fn();
    const onError = test.mock.fn();
    const sender = site.launch({
      customFlowControl: () => ({
        onStatusMessage: (status) => {
          seen.set(status.address, { ...status });
          return Number.POSITIVE_INFINITY;
        },
        hasRequiredReceivers: () => seen.size === 2,
        onError,
        close,
      }),
    });
    const publication = sender.publish('control=h2:9000|control-mode=dynamic|linger=0');
    const subscription = receiver.subscribe(`${TO_FIRST}|control=h2:9000|gtag=7|rcv-wnd=4k`);
    const { receiverId, ...status } = site.until(() => seen.get('10.0.0.1:9000'));
    assert.deepEqual(status, {
      address: '10.0.0.1:9000',
      position: 0,
      windowLength: 4096,
      groupTag: 7n,
      isEndOfStream: false,
    });
    assert.deepEqual([sender.counter('snd-lmt'), publication.isConnected], [4096, false]);
    receiver.subscribe('endpoint=h1:9001|control=h2:9000|rcv-wnd=4k');
    assert.equal(site.transfer(publication, subscription, 20), 20);
    subscription.images[0]!.reject('no');
    assert.equal(site.until(() => onError.mock.calls[0]).arguments[0], receiverId);
    publication.close();
    site.until(() => close.mock.callCount() === 1);
  });

  for (const [failure, message] of [
    [fail, /^1 times: .*flow control of stream 1 .* failed in onStatusMessage: broken$/],
    [() => Number.NaN, /^1 times: .*returned NaN/],
  ] as const) {
    it(`holds back data while it ${failure === fail ? 'throws' : 'returns NaN'}, and loses none`, () => {
      const site = new DriverSite();
      let limit: () => number = failure;
      const node = site.launch({ customFlowControl: () => ({ onStatusMessage: () => limit() }) });
      const subscription = node.subscribe(TO_FIRST);
      assert.equal(site.transfer(node.publish(TO_FIRST), subscription, 5), 0);
      assert.match(node.errors(), message);
      limit = () => Number.POSITIVE_INFINITY;
      site.until(() => node.counter('rcv-pos') === 5 * 1024);
      assert.equal(
        subscription.poll(() => {}, 10),
        5,
      );
    });
  }
});

describe('Custom congestion control', () => {
  it('shrinks the window on a lossy network', () => {
    const site = new DriverSite(0.1);
    const subscription = site.launch({ customCongestionControl: halving }).subscribe(`${TO_FIRST}|cc=halving`);
    const sender = site.launch();
    assert.equal(site.transfer(sender.publish(TO_FIRST), subscription, 100), 100);
    assert(sender.counter('snd-lmt') - sender.counter('snd-pos') < 16 * 1024);
  });

  it('measures round trips, and has its window kept between the MTU and the maximum', () => {
    const site = new DriverSite();
    let window = -1;
    let rttNs = 0;
    let requests = 0;
    const receiver = site.launch({
      customCongestionControl: () => ({
        initialWindowLength: () => window,
        onTrackRebuild: () => window,
        shouldMeasureRtt: () => window > 0 && requests++ === 0,
        onRttMeasurement: (_nowNs, measuredNs) => {
          rttNs = measuredNs;
        },
      }),
    });
    receiver.subscribe(TO_FIRST);
    const sender = site.launch();
    sender.publish(TO_FIRST);
    assert.equal(
      site.until(() => sender.counter('snd-lmt')),
      1408,
    );
    window = 2 ** 40;
    site.until(() => sender.counter('snd-lmt') === 32 * 1024 && rttNs >= 400_000);
  });

  for (const [what, customCongestionControl, message] of [
    ['its supplier throws', fail, /could not be created: broken/],
    ['nobody knows its name', () => undefined, /unknown congestion control cc=mine/],
    ['it throws', () => ({ onTrackRebuild: () => fail() }), /^1 times: .*failed in onTrackRebuild: broken$/],
    [
      'it is async',
      () => {
        let requests = 0;
        return {
          onTrackRebuild: () => 8192,
          shouldMeasureRtt: () => requests++ < 3,
          onRttMeasurement: async () => fail(),
        };
      },
      /must be synchronous/,
    ],
  ] as const) {
    it(`is reported when ${what}, and the stream continues`, () => {
      const site = new DriverSite();
      const node = site.launch({ customCongestionControl });
      assert.equal(site.transfer(node.publish(TO_FIRST), node.subscribe(`${TO_FIRST}|cc=mine`), 100), 100);
      assert.match(node.errors(), message);
    });
  }
});
