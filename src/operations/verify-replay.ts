import type { AnyService } from '../kit/definition/mod.ts';
import { readInterruptedCall } from '../kit/host/mod.ts';
import { replayInProcess } from '../launch/internal.ts';
import { AeronError } from '../platform/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { sideFiles } from './backup-folder.ts';
import { definitionIn, verifyingServiceOf } from './service-module.ts';
import { withTemporaryDirectory } from './temporary/mod.ts';

/** Time is counted in ticks, so that a suspended machine does not look like a hang. */
const TICK_MS = 250;

interface LogRange {
  readonly directory: string;
  readonly startPosition: number;
  readonly endPosition: number;
}

/**
 * Replays a backup with the service of a module.
 * @param timeoutMs for each command and timer of a kit service
 * @throws AeronError RESTORE_REFUSED; as `replayInProcess`
 */
export function verifyReplay(path: string, range: LogRange, timeoutMs = 60_000, signal?: AbortSignal): Promise<void> {
  return withTemporaryDirectory(async (scratch) => {
    const definition = (await definitionIn(path)) as AnyService | undefined;
    const service = await verifyingServiceOf(path, scratch);
    const hung = new AbortController();
    let place: string | undefined;
    let runningMs = 0;
    const timer = setInterval(() => {
      const call = definition && readInterruptedCall(definition, sideFiles(scratch), nativePlatform());
      runningMs = call?.place === place ? runningMs + TICK_MS : 0;
      place = call?.place;
      if (call !== undefined && runningMs >= timeoutMs) {
        hung.abort(hangs(call.title, call.place, timeoutMs));
      }
    }, TICK_MS);
    const ending = AbortSignal.any([hung.signal, ...(signal ? [signal] : [])]);
    await replayInProcess({ ...range, service }, new Map(), ending).finally(() => clearInterval(timer));
  });
}

function hangs(title: string, place: string, timeoutMs: number): AeronError {
  return new AeronError(
    'RESTORE_REFUSED',
    `${title} has not returned from call ${place} within ${timeoutMs} ms, and would block the restored members too. If it is ` +
      `only slow, raise --timeout. Otherwise fix the handler, or add --until ${Number.parseInt(place, 10) - 1} to end the log before that ` +
      `call. To keep the later calls, restore without --service, start the members, and run: aeron skip <members> ${place}`,
  );
}
