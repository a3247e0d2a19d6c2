import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ArchiveErrorCode, REPLAY_ALL_AND_STOP, type ReplayParams } from '../../src/archive/client/mod.ts';
import { AeronCounters } from '../../src/protocol/mod.ts';
import { ArchiveWorld, IPC, messagesOf, REPLAY_STREAM_ID, refusedWith } from './archive-world.ts';

const LENGTH = 1000;
const FRAME = 1056;
const MTU = 1408;

function begin(world: ArchiveWorld, recordingId: number, params: ReplayParams = {}, streamId = REPLAY_STREAM_ID) {
  const subscription = world.addSubscription(IPC, streamId);
  const id = world.client.startReplay(recordingId, IPC, streamId, params).block();
  world.until(() => subscription.isConnected);
  return { id, subscription, image: subscription.imageAtIndex(0)! };
}

/** All messages of a replay, up to the end of its stream, which must not be revoked. */
function replayWhole(world: ArchiveWorld, recordingId: number, params: ReplayParams): string[] {
  const { subscription, image } = begin(world, recordingId, params);
  const messages: string[] = [];
  world.until(() => {
    image.poll((buffer, offset, length) => void messages.push(buffer.getStringWithoutLength(offset, length)), 10);
    return image.isEndOfStream;
  });
  assert.equal(image.isPublicationRevoked, false);
  subscription.close();
  return messages;
}

describe('the end of a replay', () => {
  it('comes after the requested length or at the end of the recording, whichever is first', () => {
    const world = new ArchiveWorld();
    const { recordingId } = world.record(50, 0, LENGTH);
    const position = 10 * FRAME;
    for (const [length, count] of [
      [1, 1],
      [FRAME, 1],
      [FRAME + 1, 2],
      [40 * FRAME, 40],
      [1000 * FRAME, 40],
      [REPLAY_ALL_AND_STOP, 40],
    ] as const) {
      assert.deepEqual(
        replayWhole(world, recordingId, { position, length }),
        messagesOf(count, 10, LENGTH),
        `${length}`,
      );
    }
    assert.deepEqual(world.clientErrors, []);
    world.close();
  });

  it('is the same with reads as short as the MTU, and shorter ones are refused', () => {
    const world = new ArchiveWorld();
    const { recordingId, position } = world.record(130, 0, LENGTH);
    assert.throws(
      () => world.client.startReplay(recordingId, IPC, REPLAY_STREAM_ID, { fileIoMaxLength: MTU - 1 }).block(),
      refusedWith(ArchiveErrorCode.GENERIC, /fileIoMaxLength=1407 < mtuLength=1408/),
    );
    assert.deepEqual(replayWhole(world, recordingId, { fileIoMaxLength: MTU }), messagesOf(130, 0, LENGTH));
    const readBytes = world.counterOf(AeronCounters.ARCHIVE_REPLAYER_TOTAL_READ_BYTES_TYPE_ID);
    assert(readBytes >= position && readBytes <= 133 * MTU, `${readBytes} bytes were read`);
    world.close();
  });

  it('is revoked when the replay is stopped, alone, with those of its recording, or with all', () => {
    const world = new ArchiveWorld();
    const [first, second] = [world.record(200, 0, LENGTH).recordingId, world.record(200, 0, LENGTH).recordingId];
    const replays = [first, first, first, second].map((id, i) => begin(world, id, {}, REPLAY_STREAM_ID + i));
    const awaitRevoked = (count: number) => {
      world.until(() => replays.slice(0, count).every(({ image }) => image.isPublicationRevoked));
      assert.equal(world.counterOf(AeronCounters.ARCHIVE_REPLAY_SESSION_COUNT_TYPE_ID), replays.length - count);
    };
    world.client.stopReplay(replays[0]!.id).block();
    awaitRevoked(1);
    world.client.stopAllReplays(first).block();
    awaitRevoked(3);
    world.client.stopAllReplays(-1).block();
    awaitRevoked(4);
    world.close();
  });

  it('comes when its subscriber leaves', () => {
    const world = new ArchiveWorld();
    begin(world, world.record(200, 0, LENGTH).recordingId).subscription.close();
    world.until(() => world.counterOf(AeronCounters.ARCHIVE_REPLAY_SESSION_COUNT_TYPE_ID) === 0);
    world.close();
  });
});
