import { defineService, table } from '../../src/kit/mod.ts';
import { indexValue } from '../../src/kit/table/index-builder.ts';
import { encodeField } from '../../src/kit/table/keys.ts';
import { storeOf } from '../../src/kit/table/mod.ts';

interface Ticket {
  id: number;
  owner: string;
  boughtAt: Date;
  seat: string;
  cents: bigint;
  isPaid: boolean;
  note: string | null;
  pin: string;
}

/** Only the member has this variable. The console loads the rows from its snapshot, and need not build them too. */
const ROWS = Number(process.env['ARENA_ROWS'] ?? 0);
const OWNERS = ['ada', 'alan', 'barbara', 'donald', 'edsger', 'frances', 'grace', 'leslie'];
const START_MS = Date.UTC(2026, 0, 1);

const tickets = table((row: Ticket) => row, {
  key: 'id',
  indexes: { byOwner: ['owner', 'boughtAt'], byPin: 'pin' },
});

function ticket(id: number): Ticket {
  return {
    id,
    owner: OWNERS[id % OWNERS.length]!,
    boughtAt: new Date(START_MS + 15_000 * id),
    seat: `${'ABCDEFG'[id % 7]}${id % 797}`,
    cents: BigInt(4500 + 2500 * (id % 5)),
    isPaid: id % 3 > 0,
    note: id % 11 === 0 ? 'wheelchair access' : null,
    pin: 'secret',
  };
}

/** Appends to each tree in its own order, and checks nothing. That is several times faster than `from`. */
function build(): typeof tickets {
  const table = tickets.from(ROWS > 0 ? [ticket(1)] : []);
  const { codec, indexes } = storeOf(table)!;
  const [primary, byOwner, byPin] = indexes.map(({ tree }) => tree);
  const pin = encodeField('secret')!;
  for (let id = 2; id <= ROWS; id++) {
    const key = encodeField(id)!;
    primary!.set(key, codec.encode({ ...ticket(id) }).bytes);
    byPin!.set(pin + key, indexValue(pin.length));
  }
  OWNERS.forEach((owner, first) => {
    for (let id = first || OWNERS.length; id <= ROWS; id += OWNERS.length) {
      const fields = encodeField(owner)! + encodeField(new Date(START_MS + 15_000 * id));
      byOwner!.set(fields + encodeField(id), indexValue(fields.length));
    }
  });
  return table;
}

let built: typeof tickets | undefined;

export const arena = defineService({
  name: 'arena',
  hidden: ['pin'],
  state() {
    built ??= build();
    return { tickets: built, isOpen: true };
  },
  commands: {
    annotate: (state, { id, note }: { id: number; note: string }) => void state.tickets.update(id, { note }),
  },
});
