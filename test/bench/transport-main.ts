/**
 * The TypeScript side of the benchmarks of IPC and UDP: an embedded SHARED driver, and two threads that send to each
 * other. Takes the same options and prints the same line as Bench.java. With `driverPid`, it uses the driver of that process.
 */
import { Worker } from 'node:worker_threads';
import { MediaDriver } from '../../src/mod.ts';
import { options } from './program.ts';

const roles = options['what'] === 'throughput' ? ['subscriber', 'publisher'] : ['echo', 'ping'];

await using _driver =
  options['driverPid'] !== undefined
    ? undefined
    : await MediaDriver.launch({
        aeronDirectoryName: options['dir'],
        threadingMode: 'SHARED',
        sharedIdleStrategy: options['driverIdle'],
        dirDeleteOnStart: true,
        dirDeleteOnShutdown: true,
      });
const control = new SharedArrayBuffer(16);
await Promise.all(
  roles.map(
    (role) =>
      new Promise<void>((resolve, reject) => {
        const worker = new Worker(new URL('./transport-worker.js', import.meta.url), {
          workerData: { role, options, control },
        });
        worker.on('message', (line: string) => console.log(line));
        worker.on('error', reject);
        worker.on('exit', () => resolve());
      }),
  ),
);
