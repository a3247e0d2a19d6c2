import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { formatInput } from './corpus.ts';
import type { FuzzOrders, FuzzReport } from './fuzz-worker.ts';
import { MAX_INPUT_LENGTH } from './mutate.ts';
import { TARGETS } from './targets/mod.ts';

const HELP = `node build/test/fuzz/fuzz-main.js [--minutes M | --runs N] [--seed S] [--keep] [target ...]

Reads inputs that nobody should send, and looks for one that makes the code fail. Inputs that reach new code are changed further.

  --minutes M   how long, for all targets together; 5 by default
  --runs N      how many inputs for each target, instead of a time: the same ones each time
  --seed S      other inputs; 1 by default
  --keep        writes the shortest inputs that reach all code that was reached into test/fuzz/corpus

Targets: ${TARGETS.map(({ name }) => name).join(', ')}`;

/** An input that takes longer than this does not end. */
const STUCK_MS = 60_000;
const HEAP_MIB = 2048;

/** Runs a target in a thread of its own, which may get stuck or need all memory. */
function fuzz(orders: Omit<FuzzOrders, 'current'>): Promise<FuzzReport> {
  const current = new SharedArrayBuffer(4 + MAX_INPUT_LENGTH);
  const worker = new Worker(new URL('fuzz-worker.js', import.meta.url), {
    workerData: { ...orders, current } satisfies FuzzOrders,
    resourceLimits: { maxOldGenerationSizeMb: HEAP_MIB },
  });
  const inputNow = () => Buffer.from(new Uint8Array(current, 4, new Uint32Array(current, 0, 1)[0])).toString('latin1');
  return new Promise((resolve) => {
    const end = (report: FuzzReport) => {
      clearInterval(watch);
      worker.terminate().then(() => resolve(report));
    };
    const fail = (error: string) => {
      const input = formatInput(new Uint8Array(Buffer.from(inputNow(), 'latin1')));
      end({ runs: 0, corpusLength: 0, finding: { input, error } });
    };
    let before = inputNow();
    const watch = setInterval(() => {
      const now = inputNow();
      if (now === before) {
        fail(`reading it takes more than ${STUCK_MS / 1000} s`);
      }
      before = now;
    }, STUCK_MS);
    worker.once('message', end);
    worker.once('error', (error) => fail(`${error}`));
  });
}

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      minutes: { type: 'string', default: '5' },
      runs: { type: 'string' },
      seed: { type: 'string', default: '1' },
      keep: { type: 'boolean', default: false },
      help: { type: 'boolean', default: false },
    },
  });
  const unknown = positionals.find((name) => TARGETS.every((target) => target.name !== name));
  const numbers = [values.minutes, values.runs ?? '1', values.seed].map(Number);
  if (values.help || unknown !== undefined || numbers.some((number) => !(number > 0))) {
    console.log(unknown === undefined ? HELP : `there is no target '${unknown}'\n\n${HELP}`);
    return values.help ? 0 : 2;
  }
  const names = positionals.length > 0 ? positionals : TARGETS.map(({ name }) => name);
  const shareMs = (numbers[0]! * 60_000) / names.length;
  let findings = 0;
  for (const target of names) {
    const { runs, corpusLength, finding } = await fuzz({
      target,
      seed: numbers[2]!,
      runs: values.runs === undefined ? Number.POSITIVE_INFINITY : numbers[1]!,
      endMs: values.runs === undefined ? Date.now() + shareMs : Number.POSITIVE_INFINITY,
      keeps: values.keep,
    });
    console.log(`${target}: ${runs} inputs, of which ${corpusLength} were kept for reaching new code`);
    if (finding !== undefined) {
      findings++;
      console.log(
        `FOUND: ${finding.error}\nby this input, a line for test/fuzz/corpus/${target}.txt:\n${finding.input}`,
      );
    }
  }
  console.log(`${findings} findings`);
  return findings === 0 ? 0 : 1;
}

process.exitCode = await main();
