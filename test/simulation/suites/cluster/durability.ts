import { AtomicBuffer, NULL_VALUE } from '../../../../src/agrona/internal.ts';
import {
  decodeEntry,
  type Entry,
  isValidSnapshot,
  isValidTerm,
  NodeStateFile,
  RecordingLog,
} from '../../../../src/cluster/files/mod.ts';
import type { SimulatedDisk } from '../../../../src/platform/simulated/mod.ts';
import { CLUSTER_DIRECTORY } from '../../../../src/simulation/member-components.ts';

const NODE_STATE: string = `${CLUSTER_DIRECTORY}/${NodeStateFile.FILENAME}`;
const RECORDING_LOG: string = `${CLUSTER_DIRECTORY}/${RecordingLog.FILE_NAME}`;
/** The last vote is in the first sector of its file. */
const VOTE_LENGTH: number = 512;

/**
 * Asserts that a member has on its device what it is about to rely on. A power cut would show a missing sync only if it came at the
 * right moment, and if another fault followed. Each method returns what is wrong, or undefined.
 */
export class Durability {
  readonly #disk: SimulatedDisk;

  constructor(disk: SimulatedDisk) {
    this.#disk = disk;
  }

  /** Called when the member has voted, for itself or for another. */
  checkVote(): string | undefined {
    const [cached, durable] = this.#disk.inspect(NODE_STATE, VOTE_LENGTH);
    return cached.every((byte, i) => byte === durable[i]) ? undefined : 'votes before its vote is on the device';
  }

  /** Called when the member reports its position in a term, or counts it as the leader. */
  checkTerm(): string | undefined {
    const [cached, durable] = this.#latest(isValidTerm, 'leadershipTermId');
    return durable >= cached ? undefined : `takes part in term ${cached}, while its device has only term ${durable}`;
  }

  /** Called when the member counts a snapshot, which lets it purge. */
  checkSnapshot(): string | undefined {
    const [cached, durable] = this.#latest(isValidSnapshot, 'logPosition');
    return durable >= cached
      ? undefined
      : `may purge up to its snapshot at ${cached}, whose entry is not on the device`;
  }

  /** Returns the highest value in the recording log, as processes see it and as the device has it. */
  #latest(matches: (entry: Entry) => boolean, field: 'leadershipTermId' | 'logPosition'): readonly [number, number] {
    const highest = (bytes: Uint8Array): number =>
      Math.max(NULL_VALUE, ...entriesOf(bytes).flatMap((entry) => (matches(entry) ? entry[field] : [])));
    const [cached, durable] = this.#disk.inspect(RECORDING_LOG);
    return [highest(cached), highest(durable)];
  }
}

function entriesOf(bytes: Uint8Array): Entry[] {
  const buffer = AtomicBuffer.allocate(bytes.length);
  buffer.u8.set(bytes);
  const entries: Entry[] = [];
  for (let position = 0; position < bytes.length;) {
    const decoded = decodeEntry(buffer, position, entries.length);
    if (decoded.kind === 'torn') {
      break;
    }
    if (decoded.kind === 'entry') {
      entries.push(decoded.entry);
    }
    position += decoded.length;
  }
  return entries;
}
