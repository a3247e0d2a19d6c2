import { parentPort, workerData } from 'node:worker_threads';
import { nativePlatform } from '../../platform/native/internal.ts';
import { describeError } from '../../threads/mod.ts';
import { withProperties } from '../properties.ts';
import type { FromReplay, ToReplay } from './replay-in-thread.ts';
import { replayMember } from './replay-member.ts';

const { request, properties } = workerData as ToReplay;
const say = (message: FromReplay) => parentPort!.postMessage(message);
try {
  say({ report: await replayMember(withProperties(nativePlatform(), properties), request) });
} catch (error) {
  say({ error: describeError(error) });
}
