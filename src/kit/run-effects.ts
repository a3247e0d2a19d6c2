import type { EffectWorker, EffectWorkerOptions } from './effect-worker.ts';

/**
 * Starts a worker that performs the effects of a service. Any number of workers can run, each with some or all of the functions.
 *
 *     const worker = await runEffects<typeof shop>({ members, effects: { charge: (input, { key, signal }) => ... } });
 *     await worker.closed;
 *
 * In a secured cluster, it needs a credential with the role `worker`, or `closed` rejects with FORBIDDEN_CALL. Resolves when it is connected.
 *
 * @throws AeronError CONFIGURATION; and as `connect`
 */
export async function runEffects<Defined>(options: EffectWorkerOptions<Defined>): Promise<EffectWorker> {
  const { openWorker } = await import('./effect-worker.ts');
  return openWorker(options);
}
