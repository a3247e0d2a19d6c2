/**
 * A whole cluster member in one loop of one thread, or with `threads=each` in several, with an echo service or that of the
 * module `service`, or with `ledger=<the members, as 'serve' takes them>` the ledger by aeron-ts/kit. It runs the files of the
 * package. All other options are upstream's properties. The TypeScript counterpart of ClusterBenchNode.java.
 */
import { ClusterNode, ShutdownSignalBarrier } from 'aeron-ts';
import { serviceModuleOf } from 'aeron-ts/kit';
import { options } from './program.ts';

const { threads, service = './echo-service-worker.js', ledger, verified, ...values } = options;
const properties = new Map(
  Object.entries(values).map(([name, value]) => [name, { value, origin: `${name}=${value}` }]),
);
await using node = await ClusterNode.launch(
  {
    driver: { termBufferSparseFile: true, dirDeleteOnStart: true, dirDeleteOnShutdown: true },
    archive: { recordingEventsEnabled: false },
    consensusModule: {},
    services: [
      ledger === undefined
        ? { serviceModule: new URL(service, import.meta.url), ...(verified && { replayCheck: {} }) }
        : serviceModuleOf(new URL('./ledger.js', import.meta.url).href, 'ledger', ledger.split(',')),
    ],
  },
  { properties, threads: threads === 'each' ? 'each' : 'one' },
);
console.log('LAUNCHED');
await new ShutdownSignalBarrier().await(node);
