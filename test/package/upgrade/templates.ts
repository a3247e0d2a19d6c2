import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as Kit from 'aeron-ts/kit';
import type { Side } from '../../../samples/clustered-service/src/generated/messages.ts';
import type { PositionsClient } from '../../../samples/clustered-service/src/positions-client.ts';
import type { ledger } from '../../../samples/ledger/src/ledger.ts';
import type { Order, shop } from '../../../samples/shop/src/shop.ts';
import { eventually } from '../deployment/https.ts';

/** A client of a template's service. It knows what each call must return, given those that were confirmed before. */
export interface Client {
  /** Changes the state, and checks the result. */
  call(isDeployed: boolean): Promise<void>;
  /** Checks that the state has every confirmed result, and nothing else. No call may be under way. */
  verify(): Promise<void>;
  close(): Promise<unknown>;
}

export interface Template {
  /** The built module of the service. */
  readonly module: string;
  /** A change that shows in the result of each call; undefined if the template has no releases, and thus no deploys. */
  readonly edit: { readonly file: string; readonly from: string; readonly to: string } | undefined;
  /** The roles for which `connect` needs a key, besides those of `aeron new`. */
  readonly roles: readonly string[];
  /**
   * Returns a function that connects with the aeron-ts, the build and the keys in a folder. Its clients share what was
   * confirmed.
   */
  clients(folder: string): (members: readonly string[]) => Promise<Client>;
}

/** The seats of the shop that cost 6500. */
const SEATS = [...'ABC'].flatMap((row) => Array.from({ length: 12 }, (_, index) => `${row}${index + 1}`));

export const TEMPLATES = {
  ledger: {
    module: 'build/ledger.js',
    edit: { file: 'src/ledger.ts', from: '(account) ?? 0n) + amount;', to: '(account) ?? 0n) + amount + 1000n;' },
    roles: [],
    clients(folder) {
      let balance = 0n;
      return async (members) => {
        const { connect } = await kitIn(folder);
        const bank = await connect<typeof ledger>({ members, credentials: keyIn(folder, 'client') });
        return {
          async call(isDeployed) {
            balance += isDeployed ? 1001n : 1n;
            assert.deepEqual(await bank.deposit({ account: 'ada', amount: 1n }), { balance });
          },
          verify: async () => assert.equal(await bank.balance({ account: 'ada' }), balance),
          close: () => bank.close(),
        };
      };
    },
  },

  /** Each order takes a hold, with its timer, and an effect. A worker declines all cards, so the seats never run out. */
  shop: {
    module: 'build/shop.js',
    edit: { file: 'src/shop.ts', from: '.price, 0);', to: '.price, 50);' },
    roles: ['gateway', 'worker'],
    clients(folder) {
      const orders: Order[] = [];
      const user = { id: 'ada' };
      return async (members) => {
        const { connect, Rejection, runEffects } = await kitIn(folder);
        const gateway = await connect<typeof shop>({ members, credentials: keyIn(folder, 'gateway') });
        const reader = await connect<typeof shop>({ members, credentials: keyIn(folder, 'client') });
        const effects = { charge: () => Promise.reject(new Rejection('CARD_DECLINED')) };
        const worker = await runEffects({ members, service: 'shop', credentials: keyIn(folder, 'worker'), effects });
        const stored = async () => {
          const rows: Order[] = [];
          for (let input = {}; ;) {
            const page = await gateway.myOrders(input, { user });
            rows.push(...page.rows);
            if (!page.next) {
              return rows.reverse();
            }
            input = { after: page.next };
          }
        };
        const allDeclined = () =>
          eventually(async () => assert((await reader.seats()).every(({ status }) => status === 'free')));
        return {
          async call(isDeployed) {
            const seat = SEATS[orders.length % SEATS.length]!;
            if (seat === SEATS[0]) {
              await allDeclined();
            }
            await gateway.hold({ seat }, { user });
            const order = await gateway.buy({ card: 'declined' }, { user });
            assert.deepEqual([order.seats, order.amount], [[seat], isDeployed ? 6550 : 6500]);
            orders.push({ ...order, status: 'declined' });
          },
          async verify() {
            await allDeclined();
            assert.deepEqual(await stored(), orders);
          },
          close: () => Promise.all([gateway.close(), reader.close(), worker.close()]),
        };
      };
    },
  },

  'clustered-service': {
    module: 'build/positions.js',
    edit: undefined,
    roles: [],
    clients(folder) {
      let position = 0n;
      return async (members) => {
        const built = await load<{ PositionsClient: typeof PositionsClient }>(
          join(folder, 'build/positions-client.js'),
        );
        const messages = await load<{ Side: typeof Side }>(join(folder, 'build/generated/messages.js'));
        const credentials = keyIn(folder, 'client');
        const client = new built.PositionsClient({ members, credentials, timeouts: 'local-network' });
        return {
          call: async () =>
            assert.equal(await client.trade({ symbol: 'ACME', side: messages.Side.BUY, quantity: 1n }), ++position),
          verify: async () => assert.equal(await client.position('ACME'), position),
          close: () => client[Symbol.asyncDispose](),
        };
      };
    },
  },
} as const satisfies Readonly<Record<string, Template>>;

export function load<Module>(file: string): Promise<Module> {
  return import(pathToFileURL(file).href);
}

function kitIn(folder: string): Promise<typeof Kit> {
  return load(createRequire(join(folder, 'package.json')).resolve('aeron-ts/kit'));
}

function keyIn(folder: string, role: string): string {
  return join(folder, 'credentials', `${role}.key`);
}
