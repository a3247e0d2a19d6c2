import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { AtomicBuffer, CachedEpochClock, CountersManager, SemanticVersion } from '../../src/agrona/internal.ts';
import * as protocol from '../../src/protocol/internal.ts';

const {
  AeronCounters,
  ChannelEndpointStatus,
  LocalSocketAddressStatus,
  FrameDescriptor,
  LogBufferDescriptor: Log,
} = protocol;
const SINCE_1_52 = 'TRANSITION_MODULE_CONTROL_TOGGLE_TYPE_ID = 225';
const text =
  readFileSync(new URL('../../../test/fixtures/protocol/1.51.0/numbers.txt', import.meta.url), 'utf8') + SINCE_1_52;
const upstream = (pattern: RegExp) =>
  Object.fromEntries([...text.matchAll(pattern)].map(([, name, value]) => [name!, Number(value)]));
const named = (module: object, pattern: RegExp) =>
  Object.fromEntries(Object.entries(module).filter(([name]) => pattern.test(name)));

describe('the numbers that are shared with the tools and drivers of upstream', () => {
  it('are the same for types of counters, commands, events and frames', () => {
    const { CONTROL_PROTOCOL_SEMANTIC_VERSION, ...events } = protocol.ControlProtocolEvents;
    const { LOWERED_MTU_TYPE_ID, SKIP_REQUESTS_TYPE_ID, TRANSPORT_SECURITY_TYPE_ID, ...counters } = AeronCounters;
    assert(
      Math.min(LOWERED_MTU_TYPE_ID, SKIP_REQUESTS_TYPE_ID, TRANSPORT_SECURITY_TYPE_ID) >= 1000,
      'upstream reserves the lower types',
    );
    const ours = { ...counters, ...events, ...named(protocol.HeaderFlyweight, /^HDR_TYPE/) };
    const theirs = upstream(/^(\w+) = (\w+)/gm);
    assert.deepEqual(ours, Object.fromEntries(Object.keys(ours).map((name) => [name, theirs[name]])));
    assert.equal(SemanticVersion.format(CONTROL_PROTOCOL_SEMANTIC_VERSION), '1.0.0');
  });

  it('are the same for system counters', () => {
    const { ASYNC_EXECUTOR_PROXY_FAILS: renamedSince, ...theirs } = upstream(/^SYSTEM_COUNTER_ID_(\w+) = (\w+)/gm);
    assert.deepEqual(protocol.SystemCounterDescriptor, { ...theirs, NATIVE_RESOURCE_AGENT_PROXY_FAILS: renamedSince });
    assert.deepEqual(
      [protocol.systemCounterLabel(0), protocol.systemCounterLabel(15)],
      ['Bytes sent', 'Errors: version=1.52.2 commit=aeron-ts'],
    );
  });

  it('are the same for errors, states of channels and types of logs', () => {
    assert.deepEqual(Object.values(protocol.ErrorCode), [...Array(15).keys(), -1]);
    assert.deepEqual([-1, 0, 1, 2, 3].map(ChannelEndpointStatus.status), [
      'ERRORED',
      'INITIALIZING',
      'ACTIVE',
      'CLOSING',
      'unknown id=3',
    ]);
    assert.deepEqual(
      [
        Log.LOG_BUFFER_TYPE_CONCURRENT_PUBLICATION,
        Log.LOG_BUFFER_TYPE_EXCLUSIVE_PUBLICATION,
        Log.LOG_BUFFER_TYPE_PUBLICATION_IMAGE,
      ],
      [0, 1, 2],
    );
  });

  it('leave the lowest bits of the flags of all frames unused, except for our probes', () => {
    const modules = [
      FrameDescriptor,
      ...Object.values(
        named(protocol, /^(DataHeader|Error|Setup|StatusMessage|RttMeasurement|ResolutionEntry)Flyweight/),
      ),
    ];
    const flags = modules.flatMap((module) => Object.entries(named(module, /_FLAGS?$|UNFRAGMENTED/)));
    assert.deepEqual(
      flags.filter(([, value]) => value % 8 !== 0),
      [['PROBE_FLAG', 1]],
    );
  });

  it('let a channel fill the 112 bytes of the key of a counter', () => {
    for (const { CHANNEL_OFFSET, MAX_CHANNEL_LENGTH } of [protocol.StreamCounter, ChannelEndpointStatus]) {
      assert.equal(CHANNEL_OFFSET + 4 + MAX_CHANNEL_LENGTH, 112);
    }
  });
});

describe('the counters of a driver', () => {
  const newCounters = () =>
    new CountersManager(AtomicBuffer.allocate(8 * 512), AtomicBuffer.allocate(8 * 128), new CachedEpochClock());

  it('tell the addresses of the bound and active sockets of an active channel', () => {
    const counters = newCounters();
    const sockets = [
      [14, 5, 1, 'a'],
      [13, 5, 1, 'type'],
      [14, 6, 1, 'channel'],
      [14, 5, 2, 'closing'],
      [14, 5, 1, ''],
      [14, 5, 1, 'b'.repeat(105)],
    ] as const;
    for (const [typeId, channelStatusId, status, address] of sockets) {
      const counter = counters.newCounter('socket: ', typeId, Uint8Array.of(channelStatusId));
      counter.set(status);
      LocalSocketAddressStatus.updateBindAddress(counter, address, counters.metaDataBuffer);
    }
    assert.deepEqual([counters.getCounterLabel(0), counters.keyBuffer(0).getString(4)], ['socket: a', 'a']);
    assert.deepEqual(LocalSocketAddressStatus.findAddresses(counters, 1, 5), ['a', 'b'.repeat(104)]);
    assert.deepEqual(
      [1, 2].map((status) => LocalSocketAddressStatus.findAddress(counters, status, 5)),
      ['a', undefined],
    );
  });
});
