import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { RequestQueue } from '../../src/driver/conductor/request-queue.ts';
import { WaitingCommands } from '../../src/driver/conductor/waiting-commands.ts';

const UDP = 'aeron:udp?endpoint=b:1';

/** Commands of clients that are executed once a name is known. */
class Place {
  readonly done: number[] = [];
  readonly waiting = new WaitingCommands();
  isNameKnown = false;

  begin(correlationId: number, fields: object, needsName = false): void {
    const place = this;
    const procedure = (function* () {
      while (needsName && !place.isNameKnown) {
        yield 0;
      }
      place.done.push(correlationId);
    })();
    this.waiting.begin({ correlationId, clientId: 1, ...fields } as never, procedure as never);
  }

  resume(): number {
    return this.waiting.resume((_id, error) => assert.fail(String(error)));
  }
}

describe('a command of a client', () => {
  const added = { channel: `${UDP}|tags=7` };
  const destination = { registrationCorrelationId: 50, channel: UDP };
  const cases: ReadonlyArray<readonly [what: string, earlier: object, later: object, waits: boolean]> = [
    ['removes the resource that it adds', added, { registrationId: 1 }, true],
    ['adds a destination to the resource that it adds', added, { ...destination, registrationCorrelationId: 1 }, true],
    ['rejects a source of it', added, { resourceRegistrationId: 1 }, true],
    ['removes the destination that it adds, by id', destination, { destinationRegistrationId: 1 }, true],
    ['removes the destination that it adds, by channel', destination, destination, true],
    ['removes the resource to which it adds a destination', destination, { registrationId: 50 }, true],
    ['shares its tag', added, { channel: 'aeron:udp?tags=7' }, true],
    ['responds to it', added, { channel: 'aeron:udp?control-mode=response|response-correlation-id=1' }, true],
    ['has another tag', added, { channel: 'aeron:udp?tags=8' }, false],
    ['has the same channel', { channel: UDP }, { channel: UDP }, false],
    ['adds another destination', destination, { ...destination, channel: 'aeron:udp?endpoint=c:1' }, false],
    ['adds the destination to another resource', destination, { ...destination, registrationCorrelationId: 51 }, false],
    ['removes another resource', added, { registrationId: 9 }, false],
    ['has a channel that cannot be parsed', added, { channel: 'no channel' }, false],
  ];
  for (const [what, earlier, later, waits] of cases) {
    it(`that ${what} ${waits ? 'waits' : 'does not wait'} for an earlier one that waits for a name`, () => {
      const place = new Place();
      place.begin(1, earlier, true);
      place.begin(2, later);
      assert.equal(place.resume(), 0);
      assert.deepEqual(place.done, waits ? [] : [2]);
      assert.equal(place.waiting.length, waits ? 2 : 1);
      place.isNameKnown = true;
      place.resume();
      assert.deepEqual(place.done, waits ? [1, 2] : [2, 1]);
      assert.equal(place.waiting.length, 0);
    });
  }

  it('is forgotten with its client, and no other command waits for it then', () => {
    const place = new Place();
    place.begin(1, { ...added, clientId: 5 }, true);
    place.begin(2, { registrationId: 1 });
    place.waiting.forgetClient(5);
    assert.equal(place.resume(), 1);
    assert.deepEqual(place.done, [2]);
  });
});

it('the conductor gets each request of sender and receiver once, in order, also those that it causes itself', () => {
  const queue = new RequestQueue();
  const names = Object.getOwnPropertyNames(RequestQueue.prototype).filter(
    (name) => !/^(?:constructor|drain|isEmpty)$/.test(name),
  );
  const request = (name: string, ...args: unknown[]) => (queue[name as never] as (...all: unknown[]) => void)(...args);
  const got: unknown[][] = [];
  const errors: unknown[] = [];
  const conductor = new Proxy(
    {},
    {
      get:
        (_target, name: string) =>
        (...args: unknown[]) => {
          got.push([name, ...args]);
          if (got.length === 1) {
            request('onResponseSetup', 8, 9);
            throw new Error('the first one fails');
          }
        },
    },
  );
  for (const name of names) {
    request(name, 1, 2, 3, 4);
  }
  assert.equal(
    queue.drain(conductor as never, (error) => errors.push(error)),
    names.length + 1,
  );
  assert.deepEqual(
    got.map(([name]) => name),
    [...names, 'onResponseSetup'],
  );
  assert.deepEqual(got.at(-1), ['onResponseSetup', 8, 9]);
  for (const [, ...args] of got.slice(0, -1)) {
    assert.deepEqual(args, [1, 2, 3, 4].slice(0, args.length));
    assert.ok(args.length > 0);
  }
  assert.equal(errors.length, 1);
  assert.equal(
    queue.drain(conductor as never, (error) => errors.push(error)),
    0,
  );
});
