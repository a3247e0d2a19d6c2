import { AeronError } from '../../agrona/internal.ts';
import { Thread, threadFile } from '../../platform/native/internal.ts';
import { type CrossingError, errorOf } from '../../threads/mod.ts';
import type { Properties } from '../properties.ts';
import { withLocation } from '../service-module.ts';
import type { ReplayReport, ReplayRequest } from './replay-member.ts';

/** The data that the thread of a replay receives when it starts. */
export interface ToReplay {
  readonly request: ReplayRequest;
  readonly properties: Properties;
}

export type FromReplay = { readonly report: ReplayReport } | { readonly error: CrossingError };

/**
 * Replays a log in a new thread, so that no module state of the service is left over from another replay.
 * @throws as `replayMember`; AeronError THREAD_ENDED
 */
export async function replayInThread(request: ReplayRequest, properties: Properties): Promise<ReplayReport> {
  const workerData: ToReplay = { request: { ...request, service: withLocation(request.service) }, properties };
  const worker = new Thread(threadFile('replay-thread.js', import.meta.url), { workerData, name: 'replay' });
  try {
    const message = await new Promise<FromReplay>((resolve, reject) => {
      worker.once('message', resolve);
      worker.once('error', reject);
      worker.once('exit', () => reject(new AeronError('THREAD_ENDED', 'the thread of the replay has exited')));
    });
    if ('error' in message) {
      throw errorOf(message.error);
    }
    return message.report;
  } finally {
    await worker.terminate();
  }
}
