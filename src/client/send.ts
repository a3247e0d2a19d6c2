import { AeronError } from '../agrona/internal.ts';
import { bytesOf, type MessageBytes, staged } from './message-bytes.ts';
import { Publication } from './publication.ts';
import { SendQueue } from './send-queue.ts';
import { Wait } from './wait.ts';

export interface SendOptions {
  /** Stops waiting. The promise rejects with the reason of the signal, and the message is not sent. */
  readonly signal?: AbortSignal;
}

/** The state shared by all calls of `send` for one publication. */
interface Sends {
  readonly wait: Wait;
  readonly queue: SendQueue;
}

const sendsOfPublications = new WeakMap<Publication, Sends>();

/**
 * Sends a message, a string as UTF-8. Resolves with the new position of the stream when the message is in the log. That
 * is usually at once, and later if there is no subscriber yet or if the subscribers do not keep up. The messages of a
 * publication are sent in the order of the calls. The bytes must not change until the promise settles.
 *
 *     await send(publication, 'hello');
 *
 * @throws AeronError CLOSED, MAX_POSITION_EXCEEDED, MESSAGE_TOO_LONG; the reason of the signal
 */
export async function send(
  publication: Publication,
  message: MessageBytes | string,
  options: SendOptions = {},
): Promise<number> {
  const { signal } = options;
  signal?.throwIfAborted();
  const bytes = bytesOf(message);
  const { wait, queue } = sendsOf(publication);
  if (queue.isEmpty) {
    const position = tryOffer(publication, bytes);
    if (position >= 0) {
      await wait.afterProgress();
      return position;
    }
  }
  return queue.send(() => tryOffer(publication, bytes), signal, bytes);
}

function sendsOf(publication: Publication): Sends {
  let sends = sendsOfPublications.get(publication);
  if (sends === undefined) {
    const { doorbell, platform } = publication;
    sends = { wait: new Wait(platform, undefined), queue: new SendQueue(platform, doorbell, publication) };
    sendsOfPublications.set(publication, sends);
  }
  return sends;
}

/** Returns the new position, or a constant after which the caller should try again later. */
function tryOffer(publication: Publication, bytes: Uint8Array): number {
  const scratch = staged(bytes, 0, bytes.length);
  let position = publication.offer(scratch, 0, bytes.length);
  if (position === Publication.ADMIN_ACTION) {
    position = publication.offer(scratch, 0, bytes.length);
  }
  if (position === Publication.CLOSED) {
    throw new AeronError('CLOSED', `publication ${publication.registrationId} on ${publication.channel} is closed`);
  }
  if (position === Publication.MAX_POSITION_EXCEEDED) {
    throw new AeronError(
      'MAX_POSITION_EXCEEDED',
      `the stream of publication ${publication.registrationId} on ${publication.channel} is at its end, ` +
        `${publication.maxPossiblePosition}: add another publication`,
    );
  }
  return position;
}
