import { setTimeout } from 'node:timers/promises';
import { missingOption, NULL_VALUE, resolveOptions } from '../../agrona/internal.ts';
import {
  AERON_ARCHIVE_OPTIONS,
  AeronArchive,
  RecordingSignal,
  type RecordingSignalEvent,
} from '../../archive/client/mod.ts';
import { AERON_OPTIONS } from '../../client/internal.ts';
import { withProperties } from '../../launch/internal.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { print, readLine, showStatus } from '../output/terminal.ts';
import { readProperties } from '../read-properties.ts';
import { RECORDING_REPLICATOR_OPTIONS } from '../tool-options.ts';

const POLL_INTERVAL_MS = 100;
const ABORTED = 255;

/**
 * `aeron recording-replicator [-Dname=value ...] [properties file ...]`: makes an archive copy a recording from another
 * archive, as a new recording or replacing an existing one. Upstream: `io.aeron.samples.archive.RecordingReplicator`.
 */
export async function recordingReplicator(line: CommandLine): Promise<number> {
  const tables = [RECORDING_REPLICATOR_OPTIONS, AERON_ARCHIVE_OPTIONS, AERON_OPTIONS];
  const platform = withProperties(nativePlatform(), await readProperties('recording-replicator', line, tables));
  const options = resolveOptions(RECORDING_REPLICATOR_OPTIONS, {}, platform);
  const { sourceRecordingId, destinationRecordingId, sourceControlRequestChannel } = options;
  if (sourceRecordingId === undefined) {
    throw missingOption(RECORDING_REPLICATOR_OPTIONS, 'sourceRecordingId', '7');
  }
  if (sourceControlRequestChannel === undefined) {
    throw missingOption(RECORDING_REPLICATOR_OPTIONS, 'sourceControlRequestChannel', 'aeron:udp?endpoint=host:8010');
  }
  if (destinationRecordingId !== NULL_VALUE) {
    console.log(
      `Destination recording=${destinationRecordingId} will be replaced with source recording=${sourceRecordingId}. ` +
        'Continue? (y/n)',
    );
    if (!/^(y|yes)$/i.test(readLine() ?? '')) {
      console.log('Action aborted!');
      return ABORTED;
    }
  }
  const signals: RecordingSignalEvent[] = [];
  await using archive = await AeronArchive.connect({
    platform,
    recordingSignalConsumer: (event) => void signals.push(event),
  });
  /**
   * Waits for a signal, which may have been received already.
   * @throws ArchiveError if the archive has sent one instead
   */
  const signalled = async (matches: (event: RecordingSignalEvent) => boolean): Promise<RecordingSignalEvent> => {
    for (;;) {
      archive.pollForRecordingSignals();
      const found = signals.find(matches);
      if (found !== undefined) {
        return found;
      }
      const position = signals.length === 0 ? 0 : await archive.getRecordingPosition(signals.at(-1)!.recordingId);
      showStatus(`position ${Math.max(0, position)}`);
      await setTimeout(POLL_INTERVAL_MS);
    }
  };
  if (destinationRecordingId !== NULL_VALUE) {
    const startPosition = await archive.getStartPosition(destinationRecordingId);
    if ((await archive.truncateRecording(destinationRecordingId, startPosition)) > 0) {
      await signalled(
        (event) => event.signal === RecordingSignal.DELETE && event.recordingId === destinationRecordingId,
      );
    }
  }
  const replicationId = await archive.replicate(
    sourceRecordingId,
    options.sourceControlRequestStreamId,
    sourceControlRequestChannel,
    {
      dstRecordingId: destinationRecordingId,
      ...(options.replicationChannel !== '' && { replicationChannel: options.replicationChannel }),
    },
  );
  const ofCopy = (signal: RecordingSignal) =>
    signalled((event) => event.correlationId === replicationId && event.signal === signal);
  const { recordingId } = await ofCopy(RecordingSignal.SYNC);
  await ofCopy(RecordingSignal.REPLICATE_END);
  print(`Source recordingId=${sourceRecordingId} replicated to the destination recordingId=${recordingId}.\n`);
  return 0;
}
