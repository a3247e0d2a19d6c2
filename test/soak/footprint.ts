import { readdirSync, readFileSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { setTimeout } from 'node:timers/promises';
import { type HeapSizes, heapSizes } from './heap-probe.ts';

const MIB = 2 ** 20;
/** V8 maps each page of a heap at a multiple of this. */
const HEAP_PAGE_LENGTH = 256 * 1024;
/** A thread that is about to exit never answers. */
const HEAP_TIMEOUT_MS = 2000;

/** The resources of a process. Sizes are in MiB. */
export interface Footprint {
  /** The sum of the next five. */
  readonly rss: number;
  /** The JavaScript heaps of all threads, including garbage. */
  readonly youngHeap: number;
  readonly oldHeap: number;
  /** Other anonymous memory: array buffers, malloc and stacks. */
  readonly native: number;
  /** Resident pages of /dev/shm, counted once for each mapping. */
  readonly shared: number;
  /** Resident pages of other files, mostly the executable. */
  readonly files: number;
  readonly threads: number;
  /** Without the pages of JavaScript heaps. */
  readonly mappings: number;
  readonly descriptors: number;
}

/** Measures this process, without collecting garbage. Needs Linux. */
export async function footprint(): Promise<Footprint> {
  const heaps = [heapSizes(), ...(await workerHeaps())];
  const total = (part: keyof HeapSizes) => heaps.reduce((sum, heap) => sum + heap[part], 0) / MIB;
  const status = readFileSync('/proc/self/status', 'utf8');
  const field = (name: string) => Number(new RegExp(`^${name}:\\s*(\\d+)`, 'm').exec(status)![1]);
  return {
    rss: field('VmRSS') / 1024,
    youngHeap: total('youngHeap'),
    oldHeap: total('oldHeap'),
    native: field('RssAnon') / 1024 - total('youngHeap') - total('oldHeap'),
    shared: field('RssShmem') / 1024,
    files: field('RssFile') / 1024,
    threads: field('Threads'),
    mappings: countMappings(),
    descriptors: readdirSync('/proc/self/fd').length,
  };
}

function countMappings(): number {
  const mappings = [...readFileSync('/proc/self/maps', 'utf8').matchAll(/^(\w+)-\w+ (\S+)/gm)];
  return mappings.filter(([, start, mode]) => mode!.endsWith('s') || Number(`0x${start}`) % HEAP_PAGE_LENGTH !== 0)
    .length;
}

/** Uses the inspector, which also reaches threads whose event loop is blocked. */
async function workerHeaps(): Promise<HeapSizes[]> {
  const session = new Session();
  const ids: string[] = [];
  const heaps: (HeapSizes | undefined)[] = [];
  session.connect();
  session.on('NodeWorker.attachedToWorker', ({ params }) => ids.push(params.sessionId));
  session.on('NodeWorker.receivedMessageFromWorker', ({ params }) =>
    heaps.push(JSON.parse(params.message).result?.result.value),
  );
  await session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  const message = JSON.stringify({
    id: 1,
    method: 'Runtime.evaluate',
    params: { expression: 'globalThis.heapSizes?.()', returnByValue: true },
  });
  const asked = await Promise.all(
    ids.map((sessionId) => session.post('NodeWorker.sendMessageToWorker', { sessionId, message })),
  );
  for (const end = performance.now() + HEAP_TIMEOUT_MS; heaps.length < asked.length && performance.now() < end; ) {
    await setTimeout(10);
  }
  session.disconnect();
  return heaps.filter((heap) => heap !== undefined);
}
