import { messageOf } from '../../agrona/internal.ts';
import { expire } from './retention.ts';
import type { Session, UploadJob } from './upload-job.ts';

/** Warns of damage and of other users of the prefix. Returns whether the latest point is intact. */
export async function checkStore({ events, store }: UploadJob, { writer }: Session): Promise<boolean> {
  const { timeline } = writer.identity;
  const latest = (await store.timelines()).at(-1)?.id ?? timeline;
  if (latest !== timeline) {
    events.warn(
      `a restored cluster has added timeline ${latest} to ${store.url}. To restore this one, add --timeline ${timeline}`,
    );
  }
  const isComplete = await writer.audit();
  if (!isComplete) {
    writer.isDamaged = true;
    events.warn(
      `objects are missing or damaged in ${store.url}, and are uploaded again. Check the lifecycle rules of the bucket`,
    );
  }
  return isComplete;
}

/** Deletes expired objects, and the parts of abandoned uploads. */
export async function freeSpace(job: UploadJob, { leader, writer }: Session): Promise<void> {
  const { events, platform, retention, store } = job;
  const nowMs = Math.min(platform.clock.epochTimeMs(), leader.clusterTimeMs);
  const count = await expire(store, writer.identity.timeline, retention, nowMs);
  if (count > 0) {
    events.note(`${count} expired objects were deleted from ${store.url}`);
  }
  await store.objects.abortAbandonedUploads(`${writer.identity.cluster}/`).catch((error: unknown) => {
    events.warn(`interrupted uploads may still take up space: ${messageOf(error)}`);
  });
}
