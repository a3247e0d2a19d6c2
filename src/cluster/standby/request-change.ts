import { formatDuration, MILLISECOND_NS, type Procedure, SECOND_NS, until } from '../../agrona/internal.ts';
import { type Aeron, FragmentAssembler } from '../../client/internal.ts';
import {
  answerTo,
  type BackupQueryOptions,
  type Change,
  type ChangeAnswer,
  encodeChangeRequest,
  readChangeAnswer,
  readResponse,
} from '../consensus/mod.ts';
import { type Asking, withMember } from './ask-member.ts';
import { Questions } from './questions.ts';

/** The time between an answer and the next request, and how long to wait for an answer. */
const REPEAT_NS = 100 * MILLISECOND_NS;
const ANSWER_NS = SECOND_NS;
const FRAGMENT_LIMIT = 10;

/**
 * Asks all members for a change again and again, until the one that leads has completed or refused it. It is refused as well
 * when no leader answers within `clusterBackupResponseTimeoutNs`.
 * @param endpoints the consensus endpoints of the members
 * @param onProgress called with what the change waits for
 */
export function* requestChange(
  asking: Asking,
  endpoints: readonly string[],
  change: Change,
  onProgress: (text: string) => void,
): Procedure<ChangeAnswer> {
  const { clusterBackupResponseTimeoutNs: timeoutNs, platform } = asking.context;
  const id = BigInt(Math.floor(platform.random.nextDouble() * Number.MAX_SAFE_INTEGER));
  let deadlineNs = platform.clock.nanoTime() + timeoutNs;
  const onUnderWay = (text: string) => {
    deadlineNs = platform.clock.nanoTime() + timeoutNs;
    onProgress(text);
  };
  const questions = new Questions(endpoints, (endpoint) =>
    withMember(asking, endpoint, (link) => repeat(asking.aeron, link, id, change, onUnderWay)),
  );
  const isRefused = () => questions.failures.some((failure) => failure.includes('has refused'));
  yield* questions.run(() => questions.answers.length > 0 || isRefused() || platform.clock.nanoTime() >= deadlineNs);
  const text = isRefused()
    ? `${questions.failures.join('; ')}. By default, only the machines of members may ask; otherwise their authorisation service decides`
    : `no leader has answered for ${formatDuration(timeoutNs)}. Check that a majority of the members is running. A leader of ` +
      "Java's, or of an earlier release, does not know this request";
  return questions.answers[0] ?? { status: 'REFUSED', text };
}

/** Asks one member until it has completed or refused the change. @throws ClusterError BACKUP_REFUSED */
function* repeat(
  aeron: Aeron,
  { credentialsSupplier, nowNs, responseChannel: channel, send, streamId }: BackupQueryOptions,
  id: bigint,
  change: Change,
  onUnderWay: (text: string) => void,
): Procedure<ChangeAnswer> {
  const subscriptionId = aeron.asyncAddSubscription(channel, streamId);
  try {
    const subscription = yield* until(() => aeron.getSubscription(subscriptionId));
    const responseChannel = yield* until(() => subscription.tryResolveChannelEndpointPort());
    const credentials = credentialsSupplier.encodedCredentials();
    const request = encodeChangeRequest(id, change, { responseChannel, streamId, credentials });
    let last: ChangeAnswer | undefined;
    let requestNs = nowNs();
    const assembler = new FragmentAssembler((buffer, offset, length) => {
      const bytes = buffer.u8.subarray(offset, offset + length);
      const challenge = readResponse(bytes);
      const answer = readChangeAnswer(bytes, id);
      if (challenge?.correlationId === id && 'encodedChallenge' in challenge) {
        const proof = answerTo(challenge, credentialsSupplier);
        send(proof, proof.capacity);
      } else if (answer?.status === 'DONE' || answer?.status === 'REFUSED') {
        last = answer;
      } else if (answer !== undefined) {
        requestNs = nowNs() + REPEAT_NS;
        if (answer.status === 'UNDER_WAY') {
          onUnderWay(answer.text);
        }
      }
    });
    while (last === undefined) {
      if (nowNs() >= requestNs) {
        requestNs = nowNs() + ANSWER_NS;
        send(request, request.capacity);
      }
      subscription.poll(assembler.onFragment, FRAGMENT_LIMIT);
      yield;
    }
    return last;
  } finally {
    aeron.asyncRemoveSubscription(subscriptionId);
  }
}
