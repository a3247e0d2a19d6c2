import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { z } from 'zod';

const LATE_MS = 3500;
const charge = z.object({ order: z.int(), amount: z.int(), card: z.string().max(100) });

/** A stand-in for a payment provider. It charges once for each idempotency key, and declines the card 'declined'. */
export class Provider {
  /** By idempotency key. */
  readonly charges = new Map<string, { chargeId: string; order: number; amount: number }>();
  readonly #trouble: number;

  /** @param trouble the share of requests that fail before the charge, fail after it, or are answered late */
  constructor(trouble = 0) {
    this.#trouble = trouble;
  }

  async handle(request: Request): Promise<Response> {
    const key = request.headers.get('Idempotency-Key');
    const { data } = charge.safeParse(await request.json().catch(() => undefined));
    if (key === null || data === undefined) return new Response('Send a charge and its key.', { status: 400 });
    const fault = ['before', 'after', 'late'][Math.floor((3 * Math.random()) / this.#trouble)];
    await setTimeout(fault === 'late' ? LATE_MS : 300);
    if (fault === 'before') return new Response(null, { status: 503 });
    const { order, amount, card } = data;
    if (card === 'declined') return new Response(null, { status: 402 });
    if (!this.charges.has(key)) this.charges.set(key, { chargeId: `ch_${randomUUID()}`, order, amount });
    return fault === 'after' ? new Response(null, { status: 500 }) : Response.json(this.charges.get(key));
  }
}
