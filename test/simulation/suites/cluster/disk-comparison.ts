import { type AtomicBuffer, crc32c } from '../../../../src/agrona/internal.ts';
import { Catalog, RecordingReader } from '../../../../src/archive/server/mod.ts';
import {
  ClusterSessionDecoder,
  ConsensusModuleDecoder,
  MessageHeaderDecoder,
  NewLeadershipTermEventDecoder,
  SnapshotChecksumsDecoder,
  TimerDecoder,
} from '../../../../src/cluster/codecs/mod.ts';
import {
  CONSENSUS_MODULE_SERVICE_ID,
  type Entry,
  isValidSnapshot,
  isValidTerm,
  RecordingLog,
} from '../../../../src/cluster/files/mod.ts';
import type { SimulatedHost } from '../../../../src/platform/simulated/mod.ts';
import { FrameDescriptor, HeaderFlyweight } from '../../../../src/protocol/internal.ts';
import { ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY } from '../../../../src/simulation/member-components.ts';

type Frame = (buffer: AtomicBuffer, offset: number, length: number, flags: number, position: number) => void;

const HEADER = new MessageHeaderDecoder();
const TERM_EVENT = new NewLeadershipTermEventDecoder();

/** Snapshot messages that differ between members. */
const CHECKSUMS = SnapshotChecksumsDecoder.TEMPLATE_ID;

/**
 * Compares the disks of the members at the end of a run. If two of them have the same part of the log, or a snapshot at the same
 * position, these must be equal. Each must list the terms of its log where they begin.
 */
export class DiskComparison {
  readonly #fail: (message: string) => never;
  readonly #known = new Map<string, { readonly content: string; readonly member: string }>();

  constructor(fail: (message: string) => never) {
    this.#fail = fail;
  }

  /**
   * Reads the files of a dead member.
   * @param endPosition the commit position of the log
   */
  add(host: SimulatedHost, endPosition: number): void {
    const reader = host.process('reader');
    const { platform } = reader;
    const entries = RecordingLog.read(platform, CLUSTER_DIRECTORY);
    const catalog = Catalog.openForTool({ platform, archiveDir: ARCHIVE_DIRECTORY });
    const read = (recordingId: number, handler: Frame) => {
      const frames = new RecordingReader(platform.files, ARCHIVE_DIRECTORY, catalog.recordingSummary(recordingId));
      const onFrame = (buffer: AtomicBuffer, offset: number, length: number, type: number, flags: number) => {
        if (type !== HeaderFlyweight.HDR_TYPE_PAD) {
          handler(buffer, offset, length, flags, frames.replayPosition);
        }
      };
      while (frames.poll(onFrame, 100) > 0) {
        // There may be more.
      }
      frames.close();
    };
    const terms = entries.filter(isValidTerm);
    const startPosition = catalog.startPosition(terms.at(-1)!.recordingId);
    read(terms.at(-1)!.recordingId, (buffer, offset, length, flags, position) => {
      if (position >= endPosition) {
        return;
      }
      this.#compare(host.name, `the log at ${position}`, `${flags}:${summaryOf(buffer, offset, length)}`);
      // A term without entries may begin elsewhere for a member that has followed its leader: the next leader can have more of
      // the term before it.
      if ((flags & FrameDescriptor.BEGIN_FRAG_FLAG) !== 0 && TERM_EVENT.wrapAndApplyHeader(buffer, offset, HEADER)) {
        const id = TERM_EVENT.leadershipTermId();
        const listed = terms.find(({ leadershipTermId }) => leadershipTermId === id)?.termBaseLogPosition;
        if (listed !== TERM_EVENT.termBaseLogPosition()) {
          this.#fail(
            `term ${id} begins at ${TERM_EVENT.termBaseLogPosition()} in the log, and ${host.name} lists ${listed}`,
          );
        }
      }
    });
    const snapshots = entries.filter(isValidSnapshot);
    const latest = snapshots.findLast(({ serviceId }) => serviceId === CONSENSUS_MODULE_SERVICE_ID)?.logPosition ?? 0;
    if (startPosition > latest) {
      this.#fail(`${host.name} has purged its log up to ${startPosition}, beyond its latest snapshot at ${latest}`);
    }
    // A member that is killed during a purge still lists earlier snapshots that it has deleted.
    for (const entry of snapshots.filter(
      (each) => each.logPosition >= latest || catalog.hasRecording(each.recordingId),
    )) {
      this.#compare(
        host.name,
        `the snapshot of service ${entry.serviceId} at ${entry.logPosition}`,
        contentOf(entry, read),
      );
    }
    catalog.close();
    reader.kill();
  }

  #compare(member: string, what: string, content: string): void {
    const known = this.#known.get(what);
    if (known === undefined) {
      this.#known.set(what, { content, member });
    } else if (known.content !== content) {
      this.#fail(`${what} differs: ${known.member} has ${known.content}, and ${member} has ${content}`);
    }
  }
}

function contentOf({ recordingId, serviceId }: Entry, read: (recordingId: number, handler: Frame) => void): string {
  const messages: string[] = [];
  read(recordingId, (buffer, offset, length, flags) => {
    const isWhole = (flags & FrameDescriptor.BEGIN_FRAG_FLAG) !== 0;
    messages.push(
      serviceId === CONSENSUS_MODULE_SERVICE_ID && isWhole
        ? describeMessage(buffer, offset, length)
        : summaryOf(buffer, offset, length),
    );
  });
  // The consensus module writes timers in arbitrary order.
  return (serviceId === CONSENSUS_MODULE_SERVICE_ID ? messages.sort() : messages).join(', ');
}

/**
 * Describes the parts of a message in the consensus module's snapshot that must be equal on all members. A timer may be
 * due earlier on a member whose log has lost its expiry, and a member that has never led knows less about sessions.
 */
function describeMessage(buffer: AtomicBuffer, offset: number, length: number): string {
  const header = new MessageHeaderDecoder();
  const session = new ClusterSessionDecoder();
  const state = new ConsensusModuleDecoder();
  const timer = new TimerDecoder();
  if (timer.wrapAndApplyHeader(buffer, offset, header)) {
    return `timer ${timer.correlationId()}`;
  }
  if (session.wrapAndApplyHeader(buffer, offset, header)) {
    return `session ${session.clusterSessionId()} since ${session.openedLogPosition()}`;
  }
  if (state.wrapAndApplyHeader(buffer, offset, header)) {
    return `next session ${state.nextSessionId()}, last message of a service ${state.logServiceSessionId()}`;
  }
  return header.templateId() === CHECKSUMS
    ? 'checksums'
    : `${header.templateId()}:${summaryOf(buffer, offset, length)}`;
}

function summaryOf(buffer: AtomicBuffer, offset: number, length: number): string {
  return `${length}:${crc32c().compute(buffer, offset, length)}`;
}
