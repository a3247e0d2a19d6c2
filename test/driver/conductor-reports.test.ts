import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer } from '../../src/agrona/internal.ts';
import {
  CorrelatedMessageFlyweight,
  DestinationByIdMessageFlyweight,
  StaticCounterMessageFlyweight,
  SystemCounterDescriptor,
  TerminateDriverFlyweight,
} from '../../src/protocol/internal.ts';
import { DIRECTORY, Event, MS, SECOND } from './command-client.ts';
import { endOfStream, PEER, SESSION_ID, STREAM_ID, setup } from './frames.ts';
import { DYNAMIC, INCOMING, IPC, MANUAL, OUTGOING, SteppedDriver } from './stepped-driver.ts';

describe('the counters of a driver', () => {
  function describeCounters({ client: { counters } }: SteppedDriver) {
    const found: { label: string; typeId: number; registrationId: number; ownerId: number; key: AtomicBuffer }[] = [];
    counters.forEachMetaData((id, typeId, key, label) => {
      found.push({
        label,
        typeId,
        registrationId: counters.getCounterRegistrationId(id),
        ownerId: counters.getCounterOwnerId(id),
        key: AtomicBuffer.copyOf(key.copyBytes(0, 112)),
      });
    });
    return (name: string) => found.find(({ label }) => label.startsWith(name))!;
  }
  const textAt = (key: AtomicBuffer, offset: number) =>
    new TextDecoder().decode(key.copyBytes(offset + 4, key.getInt32(offset)));

  it('of streams have the labels, types, owners and keys by which tools find them', () => {
    const driver = new SteppedDriver();
    const [incoming, outgoing] = [`${INCOMING}|cc=cubic`, `${DYNAMIC}|fc=min|session-id=1001`];
    const image = driver.accept(incoming, setup(64));
    const ipc = driver.publishExclusively(IPC);
    const { id } = driver.publish(outgoing);
    const find = describeCounters(driver);
    for (const [registrationId, channel, types] of [
      [ipc.id, IPC, { 'pub-pos (exclusive)': 12, 'pub-lmt': 1 }],
      [
        id,
        outgoing,
        {
          'pub-pos (concurrent)': 12,
          'snd-pos': 2,
          'snd-lmt': 9,
          'snd-bpe': 13,
          'snd-naks-received': 19,
          'fc-receivers': 17,
        },
      ],
      [image.id, incoming, { 'rcv-hwm': 3, 'rcv-pos': 5, 'rcv-naks-sent': 20, 'rcv-cc-cubic-wnd': 10 }],
      [image.subscription, incoming, { 'sub-pos': 4 }],
    ] as const) {
      for (const [name, typeId] of Object.entries(types)) {
        const { key, ...counter } = find(name);
        const label = `${name}: ${registrationId} 1001 10 ${channel}${name === 'sub-pos' ? ' @64' : ''}`;
        assert.deepEqual(counter, {
          label,
          typeId,
          registrationId,
          ownerId: name === 'fc-receivers' ? -1 : driver.client.clientId,
        });
        assert.deepEqual(
          [key.getInt64(0), key.getInt32(8), key.getInt32(12), textAt(key, 16)],
          [registrationId, SESSION_ID, STREAM_ID, channel],
        );
      }
    }
    assert.deepEqual(
      driver.client.counters.getCounterReferenceId(image.event.subscriberPositionId as number),
      image.id,
    );
  });

  it('of channels name their addresses, and show that they are closing when they are freed', () => {
    const driver = new SteppedDriver();
    const publisher = driver.publish(DYNAMIC);
    const ready = driver.answer(driver.client.addSubscription(INCOMING));
    const find = describeCounters(driver);
    for (const [side, typeId, event, channel, address] of [
      ['snd', 6, publisher.event, DYNAMIC, '10.0.0.1:6000'],
      ['rcv', 7, ready, INCOMING, '10.0.0.1:5000'],
    ] as const) {
      const [state, socket] = [find(`${side}-channel`), find(`${side}-local-sockaddr`)];
      assert.deepEqual(
        [state.label, state.typeId, state.registrationId, textAt(state.key, 0)],
        [`${side}-channel: ${channel} ${address}`, typeId, event.correlationId, channel],
      );
      assert.deepEqual(
        [socket.typeId, socket.registrationId, socket.key.getInt32(0), textAt(socket.key, 4)],
        [14, event.correlationId, event.channelStatusCounterId, address],
      );
      assert.deepEqual(driver.values(`${side}-channel`, `${side}-local-sockaddr`), [1, 1]);
    }
    publisher.close();
    driver.unsubscribe(ready.correlationId as number);
    driver.pass(1, 6 * SECOND);
    assert.deepEqual(
      [publisher.event, ready].map((event) => driver.client.counter(event.channelStatusCounterId)),
      [2, 2],
    );
  });

  it('cut long channels, and leave out a join position that might not fit', () => {
    const driver = new SteppedDriver();
    const channel = `${INCOMING}|alias=`.padEnd(400, 'x');
    driver.accept(channel);
    const find = describeCounters(driver);
    assert.deepEqual(
      [find('rcv-channel').label, textAt(find('rcv-channel').key, 0), textAt(find('rcv-pos').key, 16)],
      [`rcv-channel: ${channel}`.slice(0, 380), channel.slice(0, 108), channel.slice(0, 92)],
    );
    const ends = [359, 360].map((length) => {
      const { event } = driver.join(channel.slice(0, length - 'sub-pos: 4 1001 10 '.length));
      return driver.client.counters.getCounterLabel(event.subscriberPositionId as number).slice(-3);
    });
    assert.deepEqual(ends, [' @0', 'xxx']);
  });

  it('of clients and of the system have their owners and registration ids', () => {
    const driver = new SteppedDriver();
    const other = driver.newClient();
    const key = Uint8Array.of(9);
    driver.answer(
      other.command(Event.ADD_STATIC_COUNTER, StaticCounterMessageFlyweight.encode, {
        registrationId: 77n,
        typeId: 1002,
        key,
        label: 'static',
      }),
    );
    const { correlationId } = driver.answer(driver.client.addCounter(1001, 'mine', key));
    const counters = ['client-heartbeat', 'static', 'mine', 'Errors'].map(describeCounters(driver));
    assert.deepEqual(
      counters.map((one) => [one.typeId, one.registrationId, one.ownerId, one.key.getInt64(0)]),
      [
        [11, other.clientId, other.clientId, other.clientId],
        [1002, 77, -1, 9],
        [1001, correlationId, driver.client.clientId, 9],
        [0, 15, -1, 15],
      ],
    );
  });

  it('are used again a second after they were freed', () => {
    const driver = new SteppedDriver();
    const add = () => driver.answer(driver.client.addCounter(1001, 'mine'));
    const { correlationId, counterId } = add();
    driver.answer(driver.client.removeCounter(correlationId as number));
    const isReused = [998, 2].map((ms) => {
      driver.pass(ms * MS);
      return add().counterId === counterId;
    });
    assert.deepEqual(isReused, [false, true]);
  });

  it('show the longest duty cycles, and how many were above each threshold', () => {
    const driver = new SteppedDriver({
      conductorCycleThresholdNs: MS,
      senderCycleThresholdNs: 2 * MS,
      receiverCycleThresholdNs: 3 * MS,
      resolverName: 'north',
    });
    driver.pass(2 * MS, 4 * MS, 3 * MS);
    const first = SystemCounterDescriptor.RESOLUTION_CHANGES;
    const shown = driver.client
      .labels()
      .slice(first, first + 9)
      .map((label, i) => [label.split(': ')[1], driver.client.counter(first + i)]);
    assert.deepEqual(shown, [
      ['driverName=north', 0],
      ['INVOKER', 4 * MS],
      ['threshold=1ms INVOKER', 3],
      ['INVOKER', 4 * MS],
      ['threshold=2ms INVOKER', 2],
      ['INVOKER', 4 * MS],
      ['threshold=3ms INVOKER', 1],
      [undefined, 0],
      ['threshold=5s', 0],
    ]);
  });

  it('that run out while a stream is created are given back, with its log and its socket', () => {
    const driver = new SteppedDriver({ counterFreeToReuseTimeoutNs: 0 });
    const subscription = driver.subscribe(INCOMING);
    const ids: number[] = [];
    for (let free = driver.client.counters.maxCounterId + 1 - driver.client.labels().length; free > 0; free--) {
      ids.push(driver.client.addCounter(1001, ''));
      driver.cycle();
    }
    const held = () => driver.held().filter((name) => name !== '');
    const before = held();
    const freeOne = () => driver.answer(driver.client.removeCounter(ids.pop()!));
    freeOne();
    driver.refusal(driver.client.addPublication(IPC));
    for (let free = 1; free < 4; free++) {
      driver.refusal(driver.client.addPublication(OUTGOING));
      driver.receive(setup(0));
      freeOne();
    }
    assert.deepEqual([held(), driver.gained(), driver.count('ERRORS')], [before, [], 7]);
    driver.receive(setup(0));
    assert.deepEqual(driver.gained(), [subscription]);
  });
});

describe('the event log of a driver with clients', () => {
  it('shows publications, subscriptions and images from their commands to their removal', () => {
    const driver = new SteppedDriver({}, { events: 'admin' });
    const logged = () => driver.logged().filter((line) => !line.startsWith('NAME_RESOLUTION'));
    const stream = 'sessionId=1001 streamId=10';
    const socket = (remote: string) => `value="localData: 0.0.0.0:0, remoteData: ${remote}, ttl: 0"`;
    const image = driver.accept();
    const publisher = driver.publish(OUTGOING);
    const { publicationLimitCounterId, channelStatusCounterId } = publisher.event;
    assert.deepEqual(logged(), [
      `CMD_IN_ADD_SUBSCRIPTION buffer=streamId=10 registrationCorrelationId=-1 clientId=1 correlationId=2 channel=${INCOMING}`,
      'CMD_OUT_COUNTER_READY buffer=correlationId=1 counterId=46',
      `RECEIVE_CHANNEL_CREATION ${socket('10.0.0.1:5000')}`,
      'CMD_OUT_SUBSCRIPTION_READY buffer=correlationId=2 channelStatusCounterId=47',
      `CMD_OUT_AVAILABLE_IMAGE buffer=${stream} subscriberPositionId=${image.event.subscriberPositionId} subscriptionRegistrationId=2 correlationId=3 sourceIdentity=${PEER} logFileName=${DIRECTORY}/images/3.logbuffer`,
      `CMD_IN_ADD_PUBLICATION buffer=streamId=10 clientId=1 correlationId=4 channel=${OUTGOING}`,
      `SEND_CHANNEL_CREATION ${socket(PEER)}`,
      `CMD_OUT_PUBLICATION_READY buffer=${stream} publicationLimitCounterId=${publicationLimitCounterId} channelStatusCounterId=${channelStatusCounterId} correlationId=4 registrationId=4 logFileName=${DIRECTORY}/publications/4.logbuffer`,
    ]);
    publisher.offer(64);
    publisher.close({ revoke: true });
    driver.receive(endOfStream(0));
    driver.pass(2 * SECOND, 11 * SECOND);
    driver.unsubscribe(image.subscription);
    assert.deepEqual(logged(), [
      'CMD_IN_REMOVE_PUBLICATION buffer=registrationId=4 clientId=1 correlationId=5 revoke=true',
      'CMD_OUT_ON_OPERATION_SUCCESS buffer=correlationId=5',
      `PUBLICATION_REVOKE revokedPos=64 ${stream} channel="${OUTGOING}"`,
      `CMD_OUT_ON_UNAVAILABLE_IMAGE buffer=streamId=10 correlationId=3 subscriptionRegistrationId=2 channel=${INCOMING}`,
      `REMOVE_PUBLICATION_CLEANUP channel="${OUTGOING}" ${stream}`,
      `SEND_CHANNEL_CLOSE ${socket(PEER)}`,
      `REMOVE_IMAGE_CLEANUP channel="${INCOMING}" ${stream} correlationId=3`,
      'CMD_IN_REMOVE_SUBSCRIPTION buffer=registrationId=2 clientId=1 correlationId=6',
      `REMOVE_SUBSCRIPTION_CLEANUP channel="${INCOMING}" streamId=10 subscriptionId=2`,
      `RECEIVE_CHANNEL_CLOSE ${socket('10.0.0.1:5000')}`,
      'CMD_OUT_ON_OPERATION_SUCCESS buffer=correlationId=6',
    ]);
  });

  it('shows the fields of all other commands and answers', () => {
    const driver = new SteppedDriver({}, { events: 'admin' });
    const { client } = driver;
    const expected: string[] = [];
    const ids = (id: number) => `clientId=1 correlationId=${id}`;
    const publisher = driver.publishExclusively(IPC);
    expected.push(
      `CMD_IN_ADD_EXCLUSIVE_PUBLICATION buffer=streamId=10 ${ids(2)} channel=${IPC}`,
      `CMD_OUT_EXCLUSIVE_PUBLICATION_READY buffer=sessionId=1001 streamId=10 publicationLimitCounterId=48 channelStatusCounterId=-1 correlationId=2 registrationId=2 logFileName=${publisher.log.path}`,
      `CMD_IN_REMOVE_COUNTER buffer=registrationId=99 ${ids(client.removeCounter(99))}`,
      'CMD_OUT_ERROR buffer=offendingCommandCorrelationId=3 errorCode=UNKNOWN_COUNTER message=unknown counter: 99',
      `CMD_IN_ADD_COUNTER buffer=typeId=1001 keyBufferOffset=24 keyBufferLength=5 labelBufferOffset=36 labelBufferLength=4 ${ids(client.addCounter(1001, 'mine', new Uint8Array(5)))}`,
      `CMD_IN_REJECT_IMAGE buffer=${ids(driver.join(IPC).reject('no'))} imageCorrelationId=2 position=0 reason=no`,
      `CMD_IN_KEEPALIVE_CLIENT buffer=${ids(client.command(Event.CLIENT_KEEPALIVE, CorrelatedMessageFlyweight.encode, {}))}`,
    );
    for (const name of [
      'ADD_DESTINATION',
      'REMOVE_DESTINATION',
      'ADD_RCV_DESTINATION',
      'REMOVE_RCV_DESTINATION',
    ] as const) {
      expected.push(
        `CMD_IN_${name} buffer=registrationCorrelationId=99 ${ids(client.destination(Event[name], 99, IPC))} channel=${IPC}`,
      );
    }
    client.command(Event.REMOVE_DESTINATION_BY_ID, DestinationByIdMessageFlyweight.encode, {
      resourceRegistrationId: 98,
      destinationRegistrationId: 99,
    });
    client.command(Event.TERMINATE_DRIVER, TerminateDriverFlyweight.encode, { token: new Uint8Array(3) });
    const silent = driver.newClient();
    silent.addSubscription(IPC);
    expected.push(
      'CMD_IN_REMOVE_DESTINATION_BY_ID buffer=resourceRegistrationId=98 destinationRegistrationId=99',
      'CMD_IN_TERMINATE_DRIVER buffer=clientId=1 tokenBufferLength=3',
      `CMD_IN_CLIENT_CLOSE buffer=${ids(client.closeClient())}`,
      'CMD_OUT_ON_UNAVAILABLE_COUNTER buffer=correlationId=1 counterId=46',
      `CMD_OUT_ON_CLIENT_TIMEOUT buffer=clientId=${silent.clientId}`,
      `REMOVE_PUBLICATION_CLEANUP channel="${IPC}" sessionId=1001 streamId=10`,
    );
    driver.settle();
    driver.world.advance(11 * SECOND);
    driver.settle();
    driver.pass(1);
    assert.deepEqual(
      driver.logged().filter((line) => expected.includes(line)),
      expected,
    );
  });

  it('shows each datagram of a batch once', () => {
    const driver = new SteppedDriver({}, { events: 'FRAME_OUT' });
    const publisher = driver.connect();
    driver.logged();
    publisher.offer(1024, 2);
    assert.deepEqual(
      driver.logged().map((line) => line.split(' ').at(-1)),
      ['termOffset=0', 'termOffset=1024'],
    );
  });
});

describe('the errors of commands', () => {
  it('say when there are as many publications or subscriptions as there can be counters', () => {
    const driver = new SteppedDriver();
    const manual = driver.subscribe(MANUAL);
    for (let i = 0; i < 8190; i++) {
      driver.client.addPublication(IPC, 1);
      driver.client.addSubscription(IPC, 2);
      driver.cycle();
      driver.cycle();
      driver.told(Event.ON_PUBLICATION_READY);
      driver.told(Event.ON_SUBSCRIPTION_READY);
    }
    driver.publish(IPC, 1);
    driver.publish(IPC, 1);
    driver.subscribe(IPC);
    for (const channel of [IPC, OUTGOING]) {
      assert.match(driver.refusal(driver.client.addPublication(channel)), /8192 publications already/);
    }
    assert.match(driver.refusal(driver.client.addSubscription(IPC)), /8192 subscriptions/);
    assert.match(
      driver.refusal(driver.client.destination(Event.ADD_RCV_DESTINATION, manual, IPC)),
      /8192 subscriptions/,
    );
  });

  it('are cut to 8 KiB for the client, and name their class only when they have no code of their own', () => {
    const driver = new SteppedDriver();
    const refusal = driver.refusal(driver.client.addPublication(`${IPC}?mtu=${'x'.repeat(3000)}`));
    assert.deepEqual(
      [refusal.slice(0, 22), refusal.length],
      ['INVALID_CHANNEL: mtu=x', 'INVALID_CHANNEL: '.length + 8192],
    );
    driver.publish(IPC);
    assert.match(
      driver.refusal(driver.client.addPublication(`${IPC}?mtu=1k`, STREAM_ID)),
      /^GENERIC_ERROR: AeronError : existing/,
    );
  });

  it('are all counted, also when too many different ones have come to be logged', () => {
    const driver = new SteppedDriver();
    for (let id = 0; id < 102; id++) {
      driver.client.removeCounter(id);
    }
    driver.refusal(driver.client.removePublication(0));
    driver.assertCounts({ ERRORS: 103 });
    assert.match(driver.errors.at(-1)!, /unknown publication/);
  });
});
