import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { mockCluster, simulate } from 'aeron-ts/kit/testing';
import { lobby } from './lobby.ts';

const by = (id: string) => ({ user: { id } });

describe('The lobby', () => {
  it('starts a match when the last seat is taken, and lets nobody else in', () => {
    const hall = mockCluster(lobby);
    const { id: room } = hall.create({ seats: 2 }, by('ada'));
    assert.deepEqual(hall.openRooms(undefined, by('ada')), [{ id: room, seats: 2, players: ['ada'], seed: null }]);
    assert.equal(typeof hall.join({ room }, by('bob')).seed, 'number');
    hall.leave(undefined, by('bob'));
    assert.throws(() => hall.join({ room }, by('eve')), { code: 'ROOM_NOT_OPEN' });
    assert.deepEqual(hall.openRooms(undefined, by('ada')), []);
  });

  it('refuses visitors, and shows the changes of a room only to its players', () => {
    const hall = mockCluster(lobby);
    assert.throws(() => hall.create({ seats: 2 }, { user: null }), { code: 'UNAUTHENTICATED' });
    const room = hall.create({ seats: 2 }, by('ada'));
    assert.deepEqual(hall.published('rooms', by('ada')), [room]);
    assert.deepEqual(hall.published('rooms', by('bob')), []);
  });

  it('keeps a player in one room', () => {
    const hall = mockCluster(lobby);
    hall.create({ seats: 4 }, by('ada'));
    assert.throws(() => hall.create({ seats: 2 }, by('ada')), { code: 'IN_A_ROOM' });
    assert.throws(() => hall.create({ seats: 1 }, by('bob')), { code: 'INVALID_INPUT' });
    assert.throws(() => hall.stay(undefined, by('bob')), { code: 'IN_NO_ROOM' });
    assert.deepEqual([hall.state.rooms.size, hall.timers.length], [1, 1]);
  });

  it('drops silent players, and keeps nothing of an empty room', () => {
    const hall = mockCluster(lobby);
    const { id: room } = hall.create({ seats: 4 }, by('ada'));
    hall.join({ room }, by('bob'));
    hall.advance('40s');
    hall.stay(undefined, by('bob'));
    hall.advance('40s');
    assert.deepEqual(hall.stay(undefined, by('bob')).players, ['bob']);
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
        const [open] = await hall.openRooms(undefined, by('ada'));
        if (draw.chance(0.3)) await hall.leave(undefined, by(player));
        else if (open === undefined) await hall.create({ seats: 2 }, by(player));
        else await hall.join({ room: open.id }, by(player));
      },
      invariant: ({ rooms, roomOf }) =>
        [...rooms.values()].every(
          ({ id, seats, players }) => players.length <= seats && players.every((player) => roomOf.get(player) === id),
        ),
    }));
});
