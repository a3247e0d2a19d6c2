import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { mockCluster, simulate } from 'aeron-ts/kit/testing';
import { lobby } from './lobby.js';

describe('The lobby', () => {
  it('starts a match when the last seat is taken, and lets nobody else in', () => {
    const hall = mockCluster(lobby);
    const { id: room } = hall.create({ player: 'ada', seats: 2 });
    assert.deepEqual(hall.openRooms(), [{ id: room, seats: 2, players: ['ada'], seed: null }]);
    assert.equal(typeof hall.join({ player: 'bob', room }).seed, 'number');
    hall.leave({ player: 'bob' });
    assert.throws(() => hall.join({ player: 'eve', room }), { code: 'ROOM_NOT_OPEN' });
    assert.deepEqual(hall.openRooms(), []);
  });

  it('keeps a player in one room', () => {
    const hall = mockCluster(lobby);
    hall.create({ player: 'ada', seats: 4 });
    assert.throws(() => hall.create({ player: 'ada', seats: 2 }), { code: 'IN_A_ROOM' });
    assert.throws(() => hall.create({ player: 'bob', seats: 1 }), { code: 'INVALID_INPUT' });
    assert.throws(() => hall.stay({ player: 'bob' }), { code: 'IN_NO_ROOM' });
    assert.deepEqual([hall.state.rooms.size, hall.timers.length], [1, 1]);
  });

  it('drops silent players, and keeps nothing of an empty room', () => {
    const hall = mockCluster(lobby);
    const { id: room } = hall.create({ player: 'ada', seats: 4 });
    hall.join({ player: 'bob', room });
    hall.advance('40s');
    hall.stay({ player: 'bob' });
    hall.advance('40s');
    assert.deepEqual(hall.stay({ player: 'bob' }).players, ['bob']);
    hall.advance('60s');
    assert.deepEqual(hall.published('rooms').at(-1), { id: room, seats: 4, players: [], seed: null });
    assert.deepEqual(hall.state, { ...lobby.state(), lastRoom: 1 });
  });

  it('gives no seat twice, whichever members fail', () =>
    simulate(lobby, {
      // More seeds, steps and kinds of faults find more, and take longer.
      seeds: 1,
      faults: ['kill'],
      steps: 4,
      workload: async (hall, draw) => {
        const player = draw.pick(['ada', 'bob', 'eve', 'dan']);
        const [open] = await hall.openRooms();
        if (draw.chance(0.3)) await hall.leave({ player });
        else if (open === undefined) await hall.create({ player, seats: 2 });
        else await hall.join({ player, room: open.id });
      },
      invariant: ({ rooms, roomOf }) =>
        [...rooms.values()].every(
          ({ id, seats, players }) => players.length <= seats && players.every((player) => roomOf.get(player) === id),
        ),
    }));
});
