import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { ChannelParser } from '../../src/driver/channel/channel-parser.ts';
import { ReResolutions } from '../../src/driver/conductor/re-resolutions.ts';
import { WaitingCommands } from '../../src/driver/conductor/waiting-commands.ts';
import type { DriverContext } from '../../src/driver/driver-context.ts';
import type { UdpChannel } from '../../src/driver/media/udp-channel.ts';
import { SocketAddress } from '../../src/platform/mod.ts';
import { ChannelEndpointStatus, ErrorCode, SystemCounterDescriptor } from '../../src/protocol/internal.ts';
import { type CommandClient, DriverFixture, Event, MS, SECOND } from './command-client.ts';

const { RESOLUTION_CHANGES, SHORT_SENDS } = SystemCounterDescriptor;
const NUMERIC = 'aeron:udp?endpoint=10.0.0.1:20900';
const SLOW = 'aeron:udp?endpoint=slow:20901';
const MANUAL = 'aeron:udp?control=10.0.0.1:20902|control-mode=manual';

describe('host names in commands to a driver', () => {
  let fixture: DriverFixture;
  let client: CommandClient;

  beforeEach(() => {
    fixture = new DriverFixture();
    client = fixture.client();
    fixture.world.setName('slow', ['10.0.0.1'], 5 * SECOND);
  });

  afterEach(() => fixture.close());

  const isAnswered = (correlationId: number) =>
    client
      .poll()
      .some((event) => event.correlationId === correlationId || event.offendingCommandCorrelationId === correlationId);
  const addManual = () => {
    const { registrationId } = client.await(Event.ON_PUBLICATION_READY, {
      correlationId: client.addPublication(MANUAL),
    });
    return registrationId as number;
  };

  it('delay only their own command when they take long to resolve', () => {
    const waiting = [
      client.addPublication(SLOW),
      client.addSubscription(SLOW),
      client.addSubscription(`aeron-spy:${SLOW}`),
      client.addSubscription('aeron:udp?control=slow:20903|control-mode=dynamic'),
    ];
    const other = fixture.client();
    assert.equal(other.answer(other.addSubscription(NUMERIC)).type, Event.ON_SUBSCRIPTION_READY);
    assert.equal(client.answer(client.addPublication(NUMERIC)).type, Event.ON_PUBLICATION_READY);
    client.liveFor(2 * SECOND);
    assert.deepEqual(waiting.filter(isAnswered), []);
    client.liveFor(4 * SECOND);
    assert.deepEqual(
      waiting.map((id) => client.answer(id).type),
      [
        Event.ON_PUBLICATION_READY,
        Event.ON_SUBSCRIPTION_READY,
        Event.ON_SUBSCRIPTION_READY,
        Event.ON_SUBSCRIPTION_READY,
      ],
    );
  });

  it('take no more time per duty cycle when many commands wait for them', () => {
    const waiting = new WaitingCommands();
    let parsed = 0;
    function* forever() {
      for (;;) {
        yield;
      }
    }
    for (let correlationId = 0; correlationId < 100; correlationId++) {
      const command = {
        clientId: 1,
        correlationId,
        get channel() {
          parsed++;
          return SLOW;
        },
      };
      waiting.begin(command, forever());
    }
    const before = parsed;
    waiting.resume((_, error) => assert.fail(String(error)));
    assert.equal(waiting.length, 100);
    assert.equal(parsed, before);
  });

  it('are refused with advice when they are unknown', () => {
    const { errorCode, errorMessage } = client.refusal(client.addPublication('aeron:udp?endpoint=nowhere:20901'));
    assert.equal(errorCode, ErrorCode.UNKNOWN_HOST);
    assert.match(errorMessage, /unresolved - endpoint=nowhere:20901, .*unknown host 'nowhere'; .*DNS or \/etc\/hosts/);
  });

  it('delay commands that refer to the resource of a waiting command, and keep these in order', () => {
    const subscription = client.addSubscription(SLOW);
    const publication = client.addPublication(`${SLOW}|tags=77`);
    const spy = client.addSubscription('aeron-spy:aeron:udp?tags=77');
    const removal = client.removeSubscription(subscription);
    client.liveFor(4 * SECOND);
    assert.deepEqual([subscription, publication, spy, removal].filter(isAnswered), []);
    client.liveFor(2 * SECOND);
    assert.equal(client.answer(removal).type, Event.ON_OPERATION_SUCCESS);
    client.await(Event.ON_PUBLICATION_READY, { correlationId: publication });
    client.await(Event.ON_AVAILABLE_IMAGE, { subscriptionRegistrationId: spy });
  });

  it('of a destination delay the removal of its subscription', () => {
    const subscription = client.addSubscription('aeron:udp?control-mode=manual');
    client.answer(subscription);
    const destination = client.destination(Event.ADD_RCV_DESTINATION, subscription, SLOW);
    const removal = client.removeSubscription(subscription);
    client.liveFor(6 * SECOND);
    assert.equal(client.answer(destination).type, Event.ON_OPERATION_SUCCESS);
    assert.equal(client.answer(removal).type, Event.ON_OPERATION_SUCCESS);
    assert.deepEqual(client.errorsLogged(), []);
  });

  it('of a client that has gone are no longer waited for', () => {
    client.addPublication(SLOW);
    fixture.passNs(10 * MS);
    client.closeClient();
    fixture.passNs(6 * SECOND);
    assert(client.sawNothing(Event.ON_PUBLICATION_READY));
    assert.deepEqual(fixture.logFiles(), []);
  });

  it('of destinations may become resolvable later, and are used then', () => {
    const channel = 'aeron:udp?endpoint=later:20904';
    const subscription = client.addSubscription('aeron:udp?endpoint=10.0.0.1:20904');
    const publication = addManual();
    const add = client.destination(Event.ADD_DESTINATION, publication, channel);
    assert.equal(client.answer(add).type, Event.ON_OPERATION_SUCCESS);
    client.liveFor(7 * SECOND);
    assert(client.sawNothing(Event.ON_AVAILABLE_IMAGE));
    assert.equal(client.systemCounter(RESOLUTION_CHANGES), 0);
    assert.match(client.errorsLogged().join(), /WARN - could not re-resolve: endpoint=later:20904, unknown host/);

    fixture.world.setName('later', ['10.0.0.1']);
    client.liveFor(7 * SECOND);
    client.await(Event.ON_AVAILABLE_IMAGE, { subscriptionRegistrationId: subscription });
    assert.equal(client.systemCounter(RESOLUTION_CHANGES), 1);
  });

  it('of destinations that resolve to an IPv6 address later do not stop an IPv4 stream', () => {
    const subscription = client.addSubscription('aeron:udp?endpoint=10.0.0.1:20904');
    const publication = addManual();
    for (const endpoint of ['later:20905', '10.0.0.1:20904']) {
      client.answer(client.destination(Event.ADD_DESTINATION, publication, `aeron:udp?endpoint=${endpoint}`));
    }
    client.await(Event.ON_AVAILABLE_IMAGE, { subscriptionRegistrationId: subscription });
    fixture.world.setName('later', ['fd00::1']);
    client.liveFor(7 * SECOND);
    assert.match(client.errorsLogged().join(), /an IPv4 channel cannot send to .*: destination=later:20905/);
    assert.equal(client.systemCounter(RESOLUTION_CHANGES), 0);
    assert.equal(client.systemCounter(SHORT_SENDS), 0);
  });

  it('of destinations need not be resolvable when the destination is removed, by name or by address', () => {
    const publication = addManual();
    const count = () => Number(client.counter(client.counters.findByTypeIdAndRegistrationId(18, publication)));
    const change = (type: number, endpoint: string) => {
      const id = client.destination(type, publication, `aeron:udp?endpoint=${endpoint}`);
      client.await(Event.ON_OPERATION_SUCCESS, { correlationId: id }, 6 * SECOND);
    };
    change(Event.ADD_DESTINATION, 'nowhere:20904');
    change(Event.ADD_DESTINATION, '10.0.0.1:20904');
    assert.equal(count(), 2);
    change(Event.REMOVE_DESTINATION, 'nowhere:20904');
    assert.equal(count(), 1);
    change(Event.REMOVE_DESTINATION, 'slow:20904');
    assert.equal(count(), 0);
  });

  it('that resolve slowly are looked up once at a time', () => {
    fixture.world.setName('mobile', ['10.0.0.1']);
    client.await(Event.ON_PUBLICATION_READY, {
      correlationId: client.addPublication('aeron:udp?endpoint=mobile:20905'),
    });
    fixture.world.setName('mobile', ['10.0.0.9'], 12 * SECOND);
    client.liveFor(30 * SECOND);
    assert.equal(client.systemCounter(RESOLUTION_CHANGES), 1);
  });

  it('that several destinations of a subscription share are looked up again for each', () => {
    fixture.world.setName('mobile', ['10.0.0.1']);
    const subscription = client.addSubscription('aeron:udp?control-mode=manual');
    client.answer(subscription);
    for (const port of [20906, 20907]) {
      const channel = `aeron:udp?endpoint=10.0.0.1:${port}|control=mobile:20908`;
      const add = client.destination(Event.ADD_RCV_DESTINATION, subscription, channel);
      assert.equal(client.answer(add).type, Event.ON_OPERATION_SUCCESS);
    }
    fixture.world.setName('mobile', ['10.0.0.9']);
    client.liveFor(20 * SECOND);
    assert.equal(client.systemCounter(RESOLUTION_CHANGES), 2);
  });

  it('that have moved are resolved again for the next publication, if the old address does not answer', () => {
    const channel = 'aeron:udp?endpoint=mobile:20905';
    fixture.world.setName('mobile', ['10.0.0.9']);
    client.await(Event.ON_PUBLICATION_READY, { correlationId: client.addPublication(channel) });
    fixture.world.setName('mobile', ['10.0.0.1']);
    const subscription = client.addSubscription('aeron:udp?endpoint=10.0.0.1:20905');
    client.await(Event.ON_EXCLUSIVE_PUBLICATION_READY, { correlationId: client.addExclusivePublication(channel) });
    assert.equal(client.systemCounter(RESOLUTION_CHANGES), 1);
    client.await(Event.ON_AVAILABLE_IMAGE, { subscriptionRegistrationId: subscription }, SECOND);
  });

  it('keep the address that is in use when they are looked up again, and numeric addresses need no lookup', () => {
    const { platform } = fixture;
    const context = { platform, nameResolverTimeTracker: { reportMeasurement: () => {} } } as unknown as DriverContext;
    const errors: unknown[] = [];
    const changes: string[] = [];
    const reResolutions = new ReResolutions(new ChannelParser(context), (error) => errors.push(error));
    const endpoint = { status: ChannelEndpointStatus.ACTIVE };
    const onChange = (address: SocketAddress) => changes.push(address.key);
    const unknown = { address: undefined, isInUse: false };
    reResolutions.begin(endpoint, {} as UdpChannel, '10.0.0.1:20909', 'endpoint', unknown, onChange);
    assert.deepEqual([changes, errors], [['10.0.0.1:20909'], []]);
    assert.equal(reResolutions.poll(), 0);

    fixture.world.setName('several', ['10.0.0.7', '10.0.0.1']);
    for (const isInUse of [true, false]) {
      changes.length = 0;
      const before = { address: SocketAddress.of('10.0.0.1', 20909), isInUse };
      reResolutions.begin(endpoint, {} as UdpChannel, 'several:20909', 'endpoint', before, onChange);
      fixture.passNs(2 * MS);
      assert.equal(reResolutions.poll(), 1);
      assert.deepEqual(changes, isInUse ? [] : ['10.0.0.7:20909']);
    }
  });
});
