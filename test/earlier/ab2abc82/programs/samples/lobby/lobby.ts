import { type Context, defineService, Rejection, topic } from 'aeron-ts/kit';
import { z } from 'zod';

const MAX_ROOMS = 10_000;
const MAX_LISTED = 50;
/** A player who does not call `stay` for this long leaves the room. */
const SILENCE = '60s';

export interface Room {
  id: number;
  seats: number;
  /** The players in the order in which they came. */
  players: string[];
  /** The random seed of the match, which starts when the last seat is taken; null until then. */
  seed: number | null;
}

interface State {
  lastRoom: number;
  rooms: Map<number, Room>;
  /** The rooms whose match has not started, the oldest first. */
  open: Set<number>;
  roomOf: Map<string, number>;
}

type LobbyContext = Context<{ drop: string }, { rooms: Room }>;

/** The lobby of a game: a player is in one room at most, and a seat has one player. */
export const lobby = defineService({
  name: 'lobby',
  user: z.object({ id: z.string().regex(/^[\w-]{1,40}$/) }),
  state: (): State => ({ lastRoom: 0, rooms: new Map(), open: new Set(), roomOf: new Map() }),
  timers: {
    drop: (state, player: string, ctx) => leave(state, player, ctx),
  },
  commands: {
    create: {
      access: 'user',
      input: z.object({ seats: z.int().min(2).max(16) }),
      handle(state, { seats }, ctx) {
        if (state.rooms.size >= MAX_ROOMS) throw new Rejection('TOO_MANY_ROOMS', { max: MAX_ROOMS });
        const id = ++state.lastRoom;
        state.rooms.set(id, { id, seats, players: [], seed: null });
        state.open.add(id);
        return join(state, ctx.user.id, id, ctx);
      },
    },
    join: {
      access: 'user',
      input: z.object({ room: z.int() }),
      handle: (state, { room }, ctx) => join(state, ctx.user.id, room, ctx),
    },
    /** Keeps the seat of a player for another minute, and returns the room as it is now. */
    stay: {
      access: 'user',
      handle(state, _input: undefined, ctx) {
        const player = ctx.user.id;
        ctx.after(SILENCE, 'drop', player, { key: player });
        return roomOf(state, player);
      },
    },
    leave: {
      access: 'user',
      handle: (state, _input: undefined, ctx) => leave(state, ctx.user.id, ctx),
    },
  },
  queries: {
    /** Lists the open rooms that have waited longest. */
    openRooms: {
      access: 'user',
      handle(state) {
        const rooms: Room[] = [];
        for (const id of state.open) {
          if (rooms.push(state.rooms.get(id)!) === MAX_LISTED) break;
        }
        return rooms;
      },
    },
  },
  // Each message is a whole room after a change. Only its players receive it.
  topics: {
    rooms: topic<Room>({
      access: 'user',
      when: (_state, room, ctx) => room.players.some((player) => player === ctx.user?.id),
      history: 10_000,
    }),
  },
  // Calls by HTTP have idempotency keys, and players make many of them.
  limits: { keyTimeoutMs: 300_000 },
});

function join(state: State, player: string, id: number, ctx: LobbyContext): Room {
  if (state.roomOf.has(player)) throw new Rejection('IN_A_ROOM', { room: state.roomOf.get(player) });
  if (!state.open.has(id)) throw new Rejection('ROOM_NOT_OPEN', { room: id });
  const room = state.rooms.get(id)!;
  room.players.push(player);
  state.roomOf.set(player, id);
  if (room.players.length === room.seats) {
    room.seed = Math.floor(ctx.random() * 2 ** 32);
    state.open.delete(id);
  }
  ctx.after(SILENCE, 'drop', player, { key: player });
  ctx.publish('rooms', room);
  return room;
}

function leave(state: State, player: string, ctx: LobbyContext): void {
  const room = roomOf(state, player);
  room.players.splice(room.players.indexOf(player), 1);
  state.roomOf.delete(player);
  ctx.cancel(player);
  ctx.publish('rooms', room);
  if (room.players.length === 0) {
    state.open.delete(room.id);
    state.rooms.delete(room.id);
  }
}

function roomOf(state: State, player: string): Room {
  const id = state.roomOf.get(player);
  if (id === undefined) throw new Rejection('IN_NO_ROOM');
  return state.rooms.get(id)!;
}
