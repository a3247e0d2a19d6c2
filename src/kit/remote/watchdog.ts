/** A connection that is silent for this long, despite the gateway's heartbeats, counts as lost. */
export const SILENCE_MS = 40_000;
/** A timer with a longer delay would run at once. */
export const MAX_DELAY_MS = 2 ** 31 - 1;

/** A signal that is aborted with another one, after a silence, and at `end`. After `stop`, it is never aborted. */
export function watchdog(
  outer: AbortSignal | undefined,
  ms: number,
): { signal: AbortSignal; reset(): void; stop(): void; end(): void } {
  const controller = new AbortController();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const stop = () => {
    clearTimeout(timer);
    outer?.removeEventListener('abort', end);
  };
  const end = () => {
    stop();
    controller.abort();
  };
  const reset = () => {
    clearTimeout(timer);
    timer = setTimeout(end, Math.min(ms, MAX_DELAY_MS));
  };
  outer?.addEventListener('abort', end);
  outer?.aborted ? end() : reset();
  return { signal: controller.signal, reset, stop, end };
}

export function untilAborted(signal: AbortSignal): Promise<unknown> {
  return new Promise((resolve) => (signal.aborted ? resolve(undefined) : signal.addEventListener('abort', resolve)));
}

/** Rejects with the reason of the signal if that is aborted first. A function of the program may ignore its signal. */
export function within<T>(signal: AbortSignal, work: T | Promise<T>): Promise<T> {
  return Promise.race([work, untilAborted(signal).then(() => Promise.reject(signal.reason))]);
}
