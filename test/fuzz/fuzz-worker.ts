import { parentPort, workerData } from 'node:worker_threads';
import { formatError } from '../../src/agrona/internal.ts';
import { formatInput, readCorpus, writeCorpus } from './corpus.ts';
import { type Finding, Fuzzer } from './fuzzer.ts';
import { TARGETS } from './targets/mod.ts';

/** What a worker has to do. */
export interface FuzzOrders {
  readonly target: string;
  readonly seed: number;
  /** When to stop, whichever is first: after so many inputs, or at a time in milliseconds since 1970. */
  readonly runs: number;
  readonly endMs: number;
  /** Whether to write the corpus. */
  readonly keeps: boolean;
  /** The length of the input that is being read, and then the input. */
  readonly current: SharedArrayBuffer;
}

/** What came of it. */
export interface FuzzReport {
  readonly runs: number;
  /** How many inputs it takes to reach all code that was reached. */
  readonly corpusLength: number;
  readonly finding?: { readonly input: string; readonly error: string };
}

function fuzz({ target: name, seed, runs, endMs, keeps, current }: FuzzOrders): FuzzReport {
  const target = TARGETS.find((one) => one.name === name)!;
  const [length, bytes] = [new Uint32Array(current, 0, 1), new Uint8Array(current, 4)];
  const fuzzer = new Fuzzer(target, seed, (input) => {
    bytes.set(input.subarray(0, bytes.length));
    length[0] = input.length;
  });
  let finding: Finding | undefined = fuzzer.learn([...target.examples(), ...readCorpus(name)]);
  while (finding === undefined && fuzzer.runs < runs && Date.now() < endMs) {
    finding = fuzzer.search(keeps ? undefined : runs);
  }
  if (keeps && finding === undefined) {
    fuzzer.tidy();
    writeCorpus(name, fuzzer.corpus);
  }
  return {
    runs: fuzzer.runs,
    corpusLength: fuzzer.corpus.length,
    ...(finding && { finding: { input: formatInput(finding.input), error: formatError(finding.error) } }),
  };
}

parentPort!.postMessage(fuzz(workerData));
