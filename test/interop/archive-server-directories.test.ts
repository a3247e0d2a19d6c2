import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { after, describe, it } from 'node:test';
import { AERON_VERSIONS, type AeronVersion } from '../../scripts/java.ts';
import { SourceLocation } from '../../src/archive/client/mod.ts';
import { RecordingState } from '../../src/archive/codecs/mod.ts';
import { Catalog } from '../../src/archive/server/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { ChannelUri } from '../../src/protocol/mod.ts';
import { newRecording } from '../archive/server/recorded.ts';
import {
  connect,
  expectMessages,
  publish,
  type Recorded,
  record,
  recorded,
  SEGMENT_LENGTH,
  stopped,
  streamId,
  TERM_LENGTH,
} from './archive-place.ts';
import { type Language, Stage } from './stage.ts';

const LIVE_MS = 300_000;
const CURRENT = AERON_VERSIONS.current;
const LARGE = 1000;
const CHECKSUM = 'io.aeron.archive.checksum.Crc32c';
const WITH_CHECKSUMS = {
  'aeron.archive.record.checksum': CHECKSUM,
  'aeron.archive.replay.checksum': CHECKSUM,
};

/** The recordings that an archive makes in a directory, and the next one must find there. */
interface Made {
  /** Recorded with 200 large messages and truncated to 150. */
  truncated: number;
  /** Recorded and without its first segment. */
  purged: number;
  /** Extended by 20 messages by every archive that used the directory. */
  extended: number;
  extendedCount: number;
  stream: number;
}

describe('an archive directory that Java and TypeScript use in turn', () => {
  const stage = new Stage();
  after(() => stage.clear());

  /** Starts an archive in the directory, runs an action, and stops the archive. */
  const visit = async (
    language: Language,
    archiveDirectory: string | undefined,
    version: AeronVersion,
    action: (archive: Awaited<ReturnType<typeof connect>>) => Promise<void>,
    properties: Readonly<Record<string, string>> = WITH_CHECKSUMS,
  ): Promise<string> => {
    const place = await stage.archive(language, {
      properties,
      version,
      ...(archiveDirectory === undefined ? {} : { archiveDirectory }),
    });
    {
      await using archive = await connect(place);
      await action(archive);
    }
    await place.child.kill('SIGTERM');
    return place.archiveDirectory;
  };

  const make = async (archive: Awaited<ReturnType<typeof connect>>): Promise<Made> => {
    const truncated = await record(archive, streamId(), 200, LARGE);
    const [, second] = await framesOf(archive, truncated.recordingId);
    assert.equal(await archive.truncateRecording(truncated.recordingId, second), 0);
    const purged = await record(archive, streamId(), 450, LARGE);
    assert.equal(await archive.purgeSegments(purged.recordingId, SEGMENT_LENGTH), 1);
    const stream = streamId();
    const extended = await record(archive, stream, 20);
    return {
      truncated: truncated.recordingId,
      purged: purged.recordingId,
      extended: extended.recordingId,
      extendedCount: 20,
      stream,
    };
  };

  const check = async (archive: Awaited<ReturnType<typeof connect>>, made: Made): Promise<void> => {
    const replayed = (recordingId: number) => archive.replay(recordingId, 'aeron:ipc', streamId());
    await expectMessages(await replayed(made.truncated), 0, 150, LARGE);
    const purged = await replayed(made.purged);
    // Start position of the second segment, which follows this many messages.
    const perTerm = Math.floor(TERM_LENGTH / frameLength(LARGE));
    await expectMessages(purged, 2 * perTerm, 450 - 2 * perTerm, LARGE);
    await expectMessages(await replayed(made.extended), 0, made.extendedCount);
    assert.equal(await archive.getStartPosition(made.purged), SEGMENT_LENGTH);
    assert.equal(await archive.listRecordings(0, 100, () => {}), 3);
  };

  const extend = async (
    archive: Awaited<ReturnType<typeof connect>>,
    made: Pick<Made, 'extended' | 'extendedCount' | 'stream'>,
    channel = 'aeron:ipc',
    count = 20,
  ): Promise<void> => {
    const { extended, extendedCount, stream } = made;
    const uri = ChannelUri.parse(channel);
    await archive.listRecording(extended, ({ initialTermId, stopPosition, termBufferLength }) =>
      uri.initialPosition(stopPosition, initialTermId, termBufferLength),
    );
    const publication = await archive.context.aeron.addExclusivePublication(uri.toString(), stream);
    await archive.extendRecording(extended, 'aeron:ipc', stream, SourceLocation.LOCAL);
    await publish(publication, extendedCount, count, 100);
    await recorded(archive, extended, publication.position);
    await archive.stopRecording('aeron:ipc', stream);
    await stopped(archive, extended, publication.position);
    made.extendedCount += count;
  };

  /** Runs both tools and compares their output. */
  const compareTools = async (directory: string): Promise<void> => {
    const segment = readdirSync(directory).find((name) => name.endsWith('.rec'));
    assert.ok(segment !== undefined);
    for (const words of [['describe-all'], ['verify', '-a', '-checksum', CHECKSUM]]) {
      // The tools must not run at the same time, since both may write to the catalog.
      const theirs = stage.java('io.aeron.archive.ArchiveTool', [directory, ...words]);
      const theirCode = await theirs.exit();
      const ours = stage.aeron(['archive-tool', directory, ...words]);
      const codes = [theirCode, await ours.exit()];
      assert.deepEqual(codes, [0, 0], `${words}:\n${theirs.output}\n${ours.output}`);
      assert.deepEqual(linesOf(ours.output), linesOf(theirs.output), words.join(' '));
    }
  };

  it('has all its recordings after TypeScript has compacted its catalog', { timeout: LIVE_MS }, async () => {
    let made!: Made;
    const directory = await visit('typescript', undefined, CURRENT, async (archive) => {
      await archive.purgeRecording((await record(archive, streamId(), 1)).recordingId);
      made = await make(archive);
    });
    const tool = { platform: nativePlatform(), archiveDir: directory };
    const aged = Catalog.openForTool({ ...tool, isWritable: true });
    // With the one above and the one below, these are enough for a compaction.
    for (let i = 0; i < 998; i++) {
      aged.changeState(aged.addNewRecording({ ...newRecording(0), stopPosition: 0 }), RecordingState.DELETED);
    }
    aged.close();
    await visit('typescript', directory, CURRENT, async (archive) => {
      await archive.purgeRecording((await record(archive, streamId(), 1)).recordingId);
      await extend(archive, made);
      await check(archive, made);
    });
    const compacted = Catalog.openForTool(tool);
    assert.equal(
      compacted.forEach(() => {}),
      4,
    );
    compacted.close();
    await compareTools(directory);
    await visit('java', directory, CURRENT, async (archive) => {
      await check(archive, made);
      assert.equal((await record(archive, streamId(), 1)).recordingId, 1003);
    });
  });

  for (const [first, second] of [
    ['java', 'typescript'],
    ['typescript', 'java'],
  ] as const) {
    it(`from ${first} to ${second} and back`, { timeout: LIVE_MS }, async () => {
      let made!: Made;
      const directory = await visit(first, undefined, CURRENT, async (archive) => {
        made = await make(archive);
        await check(archive, made);
      });
      for (const language of [second, first]) {
        await visit(language, directory, CURRENT, async (archive) => {
          await check(archive, made);
          await extend(archive, made);
          await check(archive, made);
        });
      }
      await compareTools(directory);
    });
  }

  // The opposite direction is impossible, since archives of that version cannot read the newer mark file.
  it(`from Java's archive ${AERON_VERSIONS.tutorial} to ours`, { timeout: LIVE_MS }, async () => {
    let made!: Made;
    const directory = await visit('java', undefined, AERON_VERSIONS.tutorial, async (archive) => {
      made = await make(archive);
    });
    await visit('typescript', directory, CURRENT, async (archive) => {
      await check(archive, made);
      await extend(archive, made);
      await check(archive, made);
    });
    await compareTools(directory);
  });

  it('has no damaged recording after Java has truncated and extended it', { timeout: LIVE_MS }, async () => {
    const hashed = { 'aeron.archive.record.hashes': 'true' };
    const stream = streamId();
    const keptEnd = 100 * frameLength(100);
    let made!: Recorded;
    const directory = await visit(
      'typescript',
      undefined,
      CURRENT,
      async (archive) => {
        made = await record(archive, stream, 200);
      },
      hashed,
    );
    const { recordingId, sessionId } = made;
    assert(readdirSync(directory).includes(`${recordingId}-0.rec.sums`));
    await visit(
      'java',
      directory,
      CURRENT,
      async (archive) => {
        await archive.truncateRecording(recordingId, keptEnd);
        // Other messages than before, from the same session, and more of them.
        const extended = { extended: recordingId, extendedCount: 500, stream };
        await extend(archive, extended, `aeron:ipc?session-id=${sessionId}`, 200);
      },
      {},
    );
    await visit(
      'typescript',
      directory,
      CURRENT,
      async (archive) => {
        await expectMessages(await archive.replay(recordingId, 'aeron:ipc', streamId()), 0, 100);
        const rest = await archive.replay(recordingId, 'aeron:ipc', streamId(), { position: keptEnd });
        await expectMessages(rest, 500, 200);
      },
      hashed,
    );
  });

  /** End position of the 150th large message of a recording. */
  async function framesOf(
    archive: Awaited<ReturnType<typeof connect>>,
    recordingId: number,
  ): Promise<[start: number, end: number]> {
    const start = await archive.getStartPosition(recordingId);
    const perTerm = Math.floor(TERM_LENGTH / frameLength(LARGE));
    const terms = Math.floor(150 / perTerm);
    return [start, start + terms * TERM_LENGTH + (150 - terms * perTerm) * frameLength(LARGE)];
  }
});

function frameLength(length: number): number {
  return Math.ceil((length + 32) / 32) * 32;
}

/** Removes what differs between runs, and the messages of the JVM. */
function linesOf(output: string): string[] {
  return output
    .replaceAll(/^\d\d:\d\d:\d\d /gm, '')
    .replaceAll(/sbeSchemaVersion=\d+/g, 'sbeSchemaVersion=...')
    .replace('INFO: Mark file', 'INFO: mark file') // 1.47 has a capital letter; 1.51 and ours do not.
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('WARNING'));
}
