import type { EffectsReport, PendingEffectReport } from '../../../cluster/protocol/mod.ts';
import type { AnyService } from '../../definition/mod.ts';
import { EffectQueue, keyOf, type Outbox, type PendingEffect } from './outbox.ts';

const MAX_LISTED = 50;
/** How long an effect may be ready to start before its worker counts as missing. */
const UNCLAIMED_MS = 10_000;

/**
 * Describes an outbox, without the inputs of its effects.
 * @param lists the effects to list, the most important first
 */
export function reportOutbox(
  outbox: Outbox,
  { effects }: AnyService,
  nowMs: number,
  lists: readonly Iterable<PendingEffect>[],
): EffectsReport {
  const kinds = [...new Set([...Object.keys(effects), ...outbox.names()])].map((name) => {
    const queue = outbox.queues.get(name) ?? new EffectQueue();
    const { all, waiting, running, gaveUp, kept } = queue;
    const [oldest] = all.keys();
    const hasRoom = queue.canStart(effects[name]?.concurrency ?? Infinity);
    const dueMs = Math.min(running.nextDeadlineMs ?? nowMs, hasRoom ? (waiting.nextDeadlineMs ?? nowMs) : nowMs);
    return {
      name,
      waiting: all.size - running.size - gaveUp.size,
      running: running.size,
      gaveUp: gaveUp.size,
      maxPending: effects[name]?.maxPending ?? 0,
      oldestMs: Math.max(0, nowMs - (oldest?.createdMs ?? nowMs)),
      lacksWorker:
        outbox.pausedBy === undefined && nowMs - Math.max(dueMs, outbox.unblockedMs.get(name) ?? 0) >= UNCLAIMED_MS,
      // Members hash this report, so it has no new fields in earlier formats.
      ...(kept.size > 0 && { kept: kept.size }),
    };
  });
  const listed = new Map<PendingEffect, PendingEffectReport>();
  for (const list of lists) {
    for (const effect of list) {
      if (listed.size === MAX_LISTED) {
        break;
      }
      const { name, status, attempts, position, error = '', kept } = effect;
      listed.set(effect, {
        key: keyOf(effect),
        name,
        status,
        attempts,
        position,
        error,
        ...(kept && { isKept: true }),
      });
    }
  }
  return { ...(outbox.pausedBy !== undefined && { pausedBy: outbox.pausedBy }), kinds, listed: [...listed.values()] };
}
