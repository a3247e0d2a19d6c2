/** The service that Restate invokes: a virtual object for each account. */
import { createServer } from 'node:http2';
import { options } from '../program.ts';
import { loadClient } from './peer.ts';
import { OPENING_BALANCE, type Transfer } from './workload.ts';

interface Context {
  get(key: string): Promise<number | null>;
  set(key: string, value: number): void;
  objectSendClient(object: { name: string }, key: string): { credit(amount: number): void };
}
interface Sdk {
  object(definition: object): unknown;
  createEndpointHandler(options: { services: unknown[] }): () => void;
  readonly TerminalError: new (message: string) => Error;
}

// The SDK uses this method, which Node.js 20 lacks.
if (!Reflect.has(Promise, 'withResolvers')) {
  Reflect.set(Promise, 'withResolvers', () => {
    const resolvers = {};
    const promise = new Promise((resolve, reject) => Object.assign(resolvers, { resolve, reject }));
    return { promise, ...resolvers };
  });
}
process.env['RESTATE_LOGGING'] = 'ERROR';
const sdk = loadClient('@restatedev/restate-sdk', '1.17.2') as Sdk;
const balance = async (context: Context) => (await context.get('balance')) ?? OPENING_BALANCE;

const account = sdk.object({
  name: 'account',
  handlers: {
    balance,
    // Waiting for the credit while this account is locked would deadlock with a transfer in the other direction.
    async transfer(context: Context, { to, amount }: Transfer) {
      const before = await balance(context);
      if (before < amount) {
        throw new sdk.TerminalError('insufficient funds');
      }
      context.set('balance', before - amount);
      context.objectSendClient({ name: 'account' }, `${to}`).credit(amount);
    },
    async credit(context: Context, amount: number) {
      context.set('balance', (await balance(context)) + amount);
    },
  },
});
createServer(sdk.createEndpointHandler({ services: [account] })).listen(Number(options['port']), '127.0.0.1');
