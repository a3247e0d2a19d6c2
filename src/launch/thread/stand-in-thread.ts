import { parentPort, workerData } from 'node:worker_threads';
import { StandInNotes } from '../../platform/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import { StandIn } from '../../protocol/internal.ts';
import { isPaused } from '../../threads/mod.ts';
import type { ToStandIn } from './start-stand-in.ts';

const { shared, aeronDirectoryName, isOfClient } = workerData as ToStandIn;
const standIn = new StandIn(nativePlatform(), new StandInNotes(shared), aeronDirectoryName);
if (isOfClient) {
  parentPort!.postMessage('ready');
  standIn.runForClient();
} else {
  standIn.run((forMs) => parentPort!.postMessage(forMs), isPaused);
}
