import { type EffectsOf, Rejection } from 'aeron-ts/kit';
import { z } from 'zod';
import type { shop } from './shop.ts';

const {
  AERON_DEV_URL = 'http://127.0.0.1:8080',
  GATEWAY_URL = AERON_DEV_URL,
  PROVIDER_URL = GATEWAY_URL,
} = process.env;
const receipt = z.object({ chargeId: z.string() });

export const effects: EffectsOf<typeof shop> = {
  async charge(charge, { key, signal }) {
    const response = await fetch(new URL('/provider/charges', PROVIDER_URL), {
      method: 'POST',
      headers: { 'Content-Type': 'application/json', 'Idempotency-Key': key },
      body: JSON.stringify(charge),
      signal,
    });
    // Only a definite answer is a Rejection. After any other error, the card may have been charged.
    if (response.status === 402) throw new Rejection('CARD_DECLINED');
    if (!response.ok) throw new Error(`the provider answered ${response.status}`);
    return receipt.parse(await response.json());
  },
};
