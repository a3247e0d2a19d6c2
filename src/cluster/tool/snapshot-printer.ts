import { type AtomicBuffer, enumName, printable } from '../../agrona/internal.ts';
import { type SbeBuffer, sbeBuffer } from '../../sbe/mod.ts';
import {
  CloseReason,
  ClusterSessionDecoder,
  ConsensusModuleDecoder,
  MessageHeaderDecoder,
  PendingMessageTrackerDecoder,
  SessionMessageHeaderDecoder,
  SnapshotMark,
  SnapshotMarkerDecoder,
  TimerDecoder,
} from '../codecs/mod.ts';
import { ClusterError, SnapshotMarkReader, SnapshotType, timeUnitName } from '../protocol/mod.ts';

const ROW_LENGTH = 16;

/** Prints the messages of a consensus module's snapshot, one per line. Upstream: `ConsensusModuleSnapshotPrinter`. */
export class SnapshotPrinter {
  private readonly marks = new SnapshotMarkReader(SnapshotType.CONSENSUS_MODULE);
  private readonly out: (line: string) => void;
  private readonly header = new MessageHeaderDecoder();

  constructor(out: (line: string) => void) {
    this.out = out;
  }

  /** Whether the end of the snapshot was reached. */
  get isDone(): boolean {
    return this.marks.isDone;
  }

  /** @throws ClusterError INVALID_SNAPSHOT for a message that does not belong in a consensus module's snapshot */
  onMessage(buffer: AtomicBuffer, offset: number, length: number): void {
    const { header } = this;
    header.wrap(buffer, offset);
    if (header.schemaId() !== SnapshotMarkerDecoder.SCHEMA_ID) {
      throw new ClusterError(
        'INVALID_SNAPSHOT',
        `expected schemaId=${SnapshotMarkerDecoder.SCHEMA_ID}, actual=${header.schemaId()}`,
      );
    }
    switch (header.templateId()) {
      case SnapshotMarkerDecoder.TEMPLATE_ID:
        this.onMarker(buffer, offset, length);
        break;
      case ConsensusModuleDecoder.TEMPLATE_ID:
        this.onState(buffer, offset, length);
        break;
      case ClusterSessionDecoder.TEMPLATE_ID:
        this.onSession(sbeBuffer(buffer.u8.subarray(offset, offset + length)));
        break;
      case TimerDecoder.TEMPLATE_ID:
        this.onTimer(buffer, offset);
        break;
      case PendingMessageTrackerDecoder.TEMPLATE_ID:
        this.onTracker(buffer, offset);
        break;
      case SessionMessageHeaderDecoder.TEMPLATE_ID:
        this.onPendingMessage(buffer, offset, length);
        break;
    }
  }

  private onMarker(buffer: AtomicBuffer, offset: number, length: number): void {
    const marker = new SnapshotMarkerDecoder();
    marker.wrapAndApplyHeader(buffer, offset, this.header);
    const mark = this.marks.onMarker(marker);
    if (mark === SnapshotMark.BEGIN) {
      this.out(`Snapshot: appVersion=${marker.appVersion()} timeUnit=${timeUnitName(marker.timeUnit())}`);
    } else if (mark === SnapshotMark.END) {
      this.out(`End Snapshot, offset=${offset}, length=${length}`);
      this.out(hexDump(buffer.copyBytes(offset, length)));
    }
  }

  private onState(buffer: AtomicBuffer, offset: number, length: number): void {
    const state = new ConsensusModuleDecoder();
    state.wrapAndApplyHeader(buffer, offset, this.header);
    this.out(
      `Consensus Module State: nextSessionId=${state.nextSessionId()} ` +
        `nextServiceSessionId=${state.nextServiceSessionId()} ` +
        `logServiceSessionId=${state.logServiceSessionId()} ` +
        `pendingMessageCapacity=${state.pendingMessageCapacity()}`,
    );
    this.out(hexDump(buffer.copyBytes(offset, length)));
  }

  private onSession(message: SbeBuffer): void {
    const session = new ClusterSessionDecoder();
    session.wrapAndApplyHeader(message, 0, this.header);
    this.out(
      `Cluster Session: clusterSessionId=${session.clusterSessionId()} correlationId=${session.correlationId()} ` +
        `openedLogPosition=${session.openedLogPosition()} timeOfLastActivity=${session.timeOfLastActivity()} ` +
        `closeReason=${enumName(CloseReason, session.closeReason())} responseStreamId=${session.responseStreamId()} ` +
        `responseChannel=${printable(session.responseChannel())}`,
    );
  }

  private onTimer(buffer: AtomicBuffer, offset: number): void {
    const timer = new TimerDecoder();
    timer.wrapAndApplyHeader(buffer, offset, this.header);
    this.out(`Timer: correlationId=${timer.correlationId()} deadline=${timer.deadline()}`);
  }

  private onTracker(buffer: AtomicBuffer, offset: number): void {
    const tracker = new PendingMessageTrackerDecoder();
    tracker.wrapAndApplyHeader(buffer, offset, this.header);
    this.out(
      `Pending Message Tracker: nextServiceSessionId=${tracker.nextServiceSessionId()} ` +
        `logServiceSessionId=${tracker.logServiceSessionId()} ` +
        `pendingMessageCapacity=${tracker.pendingMessageCapacity()} serviceId=${tracker.serviceId()}`,
    );
  }

  private onPendingMessage(buffer: AtomicBuffer, offset: number, length: number): void {
    const message = new SessionMessageHeaderDecoder();
    message.wrapAndApplyHeader(buffer, offset, this.header);
    this.out(`Pending Message: length=${length} clusterSessionId=${message.clusterSessionId()}`);
  }
}

/** Formats bytes in rows of 16: position, hexadecimal, text. Ends with an empty line. */
function hexDump(bytes: Uint8Array): string {
  const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
  let dump = '';
  for (let row = 0; row < bytes.length; row += ROW_LENGTH) {
    const inRow = bytes.subarray(row, row + ROW_LENGTH);
    const hex = Array.from(inRow, (byte) => `${byte.toString(16).padStart(2, '0')} `).join('');
    const text = decoder.decode(inRow).replace(/\r\n|\n/g, ' ');
    dump += `${`${row}`.padStart(6, '0')}:  ${hex.padEnd(ROW_LENGTH * 3)}  |  ${text}\n`;
  }
  return dump;
}
