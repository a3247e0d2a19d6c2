import { BackupResponseEncoder } from '../../../src/cluster/codecs/mod.ts';
import type { Snapshot } from '../../../src/cluster/files/mod.ts';
import { createStandbyContext } from '../../../src/cluster/standby/context.ts';
import type { StandbyOptions } from '../../../src/cluster/standby/options.ts';
import { ChannelUri } from '../../../src/protocol/internal.ts';
import { fakeNode } from '../consensus/fake-node.ts';
import { newCounter, THREE_MEMBERS } from '../consensus/fake-parts.ts';
import { encoded } from '../consensus/fake-streams.ts';

/**
 * The parts of a standby. The members at the endpoints of `offers` answer its backup queries at once; member 0 leads. The
 * standby's own address is 10.0.0.1.
 */
export function fakeStandby(options: StandbyOptions = {}) {
  const node = fakeNode();
  const { aeron, platform, publications, subscriptions } = node;
  const network = {
    lookUp: (host: string) => ({ addresses: () => (host === 'unknown' ? [] : [{ withPort: () => host }]) }),
    sourceTowards: (host: string) =>
      host === 'fd00::2' ? { family: 6, host: 'fd00::1' } : { family: 4, host: '10.0.0.1' },
  };
  Object.assign(platform, { network });
  const context = createStandbyContext({
    platform,
    clusterDir: '/cluster',
    clusterConsensusEndpoints: 'a:2, b:2, c:2',
    ...options,
  });
  const offers = new Map(
    ['a:2', 'b:2', 'c:2'].map((endpoint, memberId) => [
      endpoint,
      {
        correlationId: 40n,
        logRecordingId: memberId,
        commitPositionCounterId: 11,
        leaderMemberId: 0,
        memberId,
        snapshots: [] as Snapshot[],
        clusterMembers: THREE_MEMBERS,
      },
    ]),
  );
  aeron.asyncAddExclusivePublication = (channel, streamId) => {
    const id = aeron.asyncAddPublication(channel, streamId);
    const offer = offers.get(ChannelUri.parse(channel).get('endpoint') ?? '');
    if (offer !== undefined) {
      publications[id]!.offer = () => subscriptions.at(-1)!.messages.push(encoded(BackupResponseEncoder, offer));
    }
    return id;
  };
  const counters = {
    state: newCounter(),
    livePosition: newCounter(),
    queryDeadline: newCounter(),
    retrievedSnapshots: newCounter(),
    sourceMemberId: newCounter(-1),
    commitPosition: newCounter(),
  };
  return { ...node, context, counters, offers, asking: { aeron, context, report: node.report } as never };
}
