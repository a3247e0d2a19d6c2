import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { skipBefore } from '../../scripts/java.ts';
import { type AeronArchive, PersistentSubscription } from '../../src/archive/client/mod.ts';
import { freePort } from '../ports.ts';
import { connect, messageOf, optionsFor, publish, RECORDED_CHANNEL, streamId, until } from './archive-place.ts';
import { type ArchivePlace, Stage } from './stage.ts';

/** Two fragments each. A batch fills several terms, so it is sent only once the paused subscriber has been dropped. */
const LENGTH = 2000;
const BATCH = 150;
const properties = { 'aeron.untethered.window.limit.timeout': '300ms', 'aeron.untethered.linger.timeout': '300ms' };

function routeOf(media: 'IPC' | 'spy' | 'UDP') {
  const mdc = `aeron:udp?control-mode=dynamic|control=localhost:${freePort()}`;
  const published = `${mdc}|term-length=64k|ssc=true`;
  return {
    IPC: { published: RECORDED_CHANNEL, live: 'aeron:ipc?tether=false', replay: 'aeron:ipc' },
    spy: { published, live: `aeron-spy:${mdc}|tether=false`, replay: 'aeron:udp?endpoint=localhost:0' },
    UDP: {
      published,
      live: `${mdc}|tether=false`,
      replay: `aeron:udp?control-mode=response|control=localhost:${freePort()}`,
    },
  }[media];
}

for (const language of ['java', 'typescript'] as const) {
  const title = language === 'java' ? "our persistent subscription on Java's archive" : "Java's on our archive";
  describe(title, { skip: language === 'typescript' && skipBefore('1.51') }, () => {
    const stage = new Stage();
    let place: ArchivePlace;
    let archive: AeronArchive;
    before(async () => {
      place = await stage.archive(language, { properties });
      archive = await connect(place);
    });
    after(() => {
      archive?.close();
      return stage.clear();
    });

    for (const media of ['IPC', 'spy', 'UDP'] as const) {
      it(`replays, joins, falls back and joins again: ${media}`, async () => {
        const { published, live, replay } = routeOf(media);
        const [liveStreamId, replayStreamId] = [streamId(), streamId()];
        const { aeron } = archive.context;
        const publication = await archive.addRecordedExclusivePublication(published, liveStreamId);
        await publish(publication, 0, BATCH, LENGTH);
        const recordingId = await archive.awaitRecorded(publication);
        const outrun = async () => {
          // A driver drops an untethered subscriber only when another one is ahead of it.
          using fast = await aeron.addSubscription(live.replace('tether=false', 'tether=true'), liveStreamId);
          const timer = setInterval(() => fast.poll(() => {}, 100), 1);
          await publish(publication, BATCH, BATCH, LENGTH).finally(() => clearInterval(timer));
          await archive.awaitRecorded(publication);
        };

        if (language === 'typescript') {
          const words = [recordingId, live, liveStreamId, replay, replayStreamId, 2 * BATCH].map(String);
          const reader = stage.java('PersistentReader', [place.directory, place.controlChannel, ...words]);
          await reader.line(/^PAUSED$/);
          await outrun();
          reader.type('\n');
          assert.equal(await reader.line(/^DONE/), `DONE received=${2 * BATCH} rejoined=true`);
          assert.equal(await reader.exit(), 0, reader.output);
          return;
        }
        let received = 0;
        let joins = 0;
        using subscription = PersistentSubscription.create({
          aeron,
          aeronArchiveContext: optionsFor(place, { messageTimeoutNs: '30s' }),
          recordingId,
          startPosition: PersistentSubscription.FROM_START,
          liveChannel: live,
          liveStreamId,
          replayChannel: replay,
          replayStreamId,
          listener: { onLiveJoined: () => joins++ },
        });
        const readUntilLive = (count: number) =>
          until(`live after ${count} messages`, () => {
            subscription.poll((buffer, offset, length) => {
              assert.deepEqual(buffer.copyBytes(offset, length), messageOf(received++, LENGTH).u8);
            }, 100);
            return subscription.isLive && received === count;
          });
        await readUntilLive(BATCH);
        await outrun();
        await readUntilLive(2 * BATCH);
        assert(joins > 1);
      });
    }
  });
}
