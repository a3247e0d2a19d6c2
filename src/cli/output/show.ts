import { AeronError } from '../../platform/mod.ts';
import { MAX_TIMER_MS } from '../../platform/native/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { redraw } from './terminal.ts';

/** The data that a command prints. */
export interface Shown {
  /** The data for `--json`. A `bigint` is printed as a number if that is exact. docs/reference/tools.md describes the fields. */
  readonly data: object;
  /** The same data in upstream's text format. */
  readonly text: string;
}

interface Watching {
  readonly isWatching?: boolean;
  readonly intervalMs?: number;
}

/**
 * Prints the result of `read`: once, or with `--watch` repeatedly until there is a signal.
 * @returns the exit code
 * @throws AeronError from the first call of `read`. Later errors are printed instead of the text, because a driver may restart.
 */
export async function show(
  { flags, trapSignals }: CommandLine,
  read: () => Shown,
  { isWatching = flags.watch === true, intervalMs = 1000 }: Watching = {},
): Promise<number> {
  const isJson = flags.json === true;
  const print = ({ data, text }: Shown) =>
    void process.stdout.write(isJson ? `${JSON.stringify(data, plain)}\n` : text);
  const first = read();
  if (!isWatching) {
    print(first);
    return 0;
  }
  const barrier = await trapSignals();
  let lines: string[] = [];
  const update = (shown: Shown) => {
    if (isJson || !process.stdout.isTTY) {
      print(shown);
    } else {
      lines = redraw(shown.text, lines);
    }
  };
  update(first);
  const timer = setInterval(() => update(readOrExplain(read)), Math.min(intervalMs, MAX_TIMER_MS));
  await barrier.await();
  clearInterval(timer);
  return 0;
}

function plain(_key: string, value: unknown): unknown {
  if (typeof value !== 'bigint') {
    return value;
  }
  return Number.isSafeInteger(Number(value)) ? Number(value) : `${value}`;
}

function readOrExplain(read: () => Shown): Shown {
  try {
    return read();
  } catch (error) {
    if (!AeronError.is(error)) {
      throw error;
    }
    return { data: { error: error.message }, text: `${error.message}\n` };
  }
}
