/** The thread of `fingerprintInThread`. */
import { type MessagePort, workerData } from 'node:worker_threads';
import { fingerprintOf } from './fingerprint.ts';
import type { Release } from './release-file.ts';

const { release, port }: { release: Release; port: MessagePort } = workerData;
try {
  port.postMessage(fingerprintOf(release));
} catch {
  port.postMessage(undefined);
}
