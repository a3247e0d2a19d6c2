/** Calls gateways as a page does: `node samples/http/client-main.ts http://localhost:8080/api`. */
import { httpClient, Rejection } from 'aeron-ts/kit/browser';
import type { bank } from './bank.ts';

for (const url of process.argv.slice(2)) {
  const client = httpClient<typeof bank>(url);
  const { balance } = await client.deposit({ account: 'bob', amount: 5n });
  try {
    await client.withdraw({ account: 'bob', amount: balance + 1n });
  } catch (error) {
    if (!Rejection.is<{ balance: bigint }>(error, 'INSUFFICIENT_FUNDS')) throw error;
    console.log(`bob has only ${error.details.balance} coins`);
  }
}
