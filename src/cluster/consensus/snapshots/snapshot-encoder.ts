import { AtomicBuffer, crc32c } from '../../../agrona/internal.ts';
import {
  ClusterSessionEncoder,
  ConsensusModuleEncoder,
  MessageHeaderEncoder,
  PendingMessageTrackerEncoder,
  SnapshotChecksumsEncoder,
  SnapshotMark,
  SnapshotMarkerEncoder,
  TimerEncoder,
} from '../../codecs/mod.ts';
import { ClusterError, encodeSnapshotMark, type SnapshotMarks, SnapshotType } from '../../protocol/mod.ts';
import type { ClusterSession } from '../clients/cluster-session.ts';
import type { MemberList } from '../core/member-list.ts';
import type { ExtensionPublication } from '../extension/consensus-module-extension.ts';
import { encodeMemberList, memberListLength } from '../log/member-list-entry.ts';
import type { PendingServiceMessages } from '../replicated/pending-service-messages.ts';
import type { ConsensusModuleContent } from '../replicated/replicated-state.ts';

const HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;
const INITIAL_LENGTH = 4 * 1024;
/** The maximum length of a snapshot's message without its texts. */
const FIXED_LENGTH = 256;
const SERVICE_CHECKSUM_LENGTH = 16;
const NO_TIME = -1n;
/** The `serviceId` of the checksum over an extension's messages. Its `length` is their number. */
export const EXTENSION_CHECKSUM_ID = -2;

/** Encoded messages, one after the other. */
export interface EncodedMessages {
  readonly buffer: AtomicBuffer;
  /** The offset at which each message ends. */
  readonly ends: readonly number[];
}

/** The checksum that identifies the content of a service's snapshot. */
export interface ServiceChecksum {
  readonly serviceId: number;
  /** The length of the recording. */
  readonly length: number;
  /** The CRC-32C of the content of all its fragments. */
  readonly checksum: number;
}

/** An encoded snapshot without its last messages. */
export interface OpenSnapshot {
  /** Adds the last messages, which contain the checksums of the services' snapshots. Returns all messages. */
  end(services: readonly ServiceChecksum[]): EncodedMessages;
}

/**
 * Encodes the snapshot of a consensus module in one step. The messages can then be written while the state changes:
 *
 *     marker BEGIN · state · sessions · timers · for each service: its counts, its pending messages · members, if changed
 *     checksums of all this, and of the services' snapshots · marker END · messages of the extension
 *
 * Upstream: `io.aeron.cluster.ConsensusModuleSnapshotTaker`, which has no checksums. Its loader ignores them.
 *
 * @throws what `writeExtension` throws
 */
export function encodeSnapshot(
  marks: SnapshotMarks,
  content: ConsensusModuleContent,
  writeExtension?: (snapshot: ExtensionPublication) => void,
): OpenSnapshot {
  const extension = writeExtension && encodeExtension(writeExtension);
  const encoder = new SnapshotEncoder();
  encoder.mark(SnapshotMark.BEGIN, marks);
  encoder.state(content);
  for (const session of content.sessions) {
    if (session.state === 'OPEN' || session.state === 'CLOSING') {
      encoder.session(session);
    }
  }
  content.forEachTimer((correlationId, deadline) => encoder.timer(correlationId, deadline));
  for (const messages of content.pendingMessages) {
    encoder.pendingMessages(messages);
  }
  if (content.memberList !== undefined) {
    encoder.memberList(content.memberList);
  }
  return {
    end: (services) => {
      encoder.checksums(extension === undefined ? services : [extension.checksum]);
      encoder.mark(SnapshotMark.END, marks);
      extension?.appendTo(encoder);
      return encoder;
    },
  };
}

function encodeExtension(write: (snapshot: ExtensionPublication) => void) {
  const messages = new SnapshotEncoder();
  let isOpen = true;
  write({
    offer: (buffer, offset = 0, length = buffer.capacity - offset) => {
      if (!isOpen) {
        throw new ClusterError('ILLEGAL_STATE', 'the snapshot can only be written during onTakeSnapshot');
      }
      messages.copy(buffer, offset, length);
      return messages.ends.length;
    },
  });
  isOpen = false;
  const { buffer, ends } = messages;
  return {
    checksum: {
      serviceId: EXTENSION_CHECKSUM_ID,
      length: ends.length,
      checksum: crc32c().compute(buffer, 0, ends.at(-1) ?? 0),
    },
    appendTo(encoder: SnapshotEncoder): void {
      let begin = 0;
      for (const end of ends) {
        encoder.copy(buffer, begin, end - begin);
        begin = end;
      }
    },
  };
}

class SnapshotEncoder implements EncodedMessages {
  buffer = AtomicBuffer.allocate(INITIAL_LENGTH);
  readonly ends: number[] = [];
  readonly #header = new MessageHeaderEncoder();
  readonly #timer = new TimerEncoder();
  #end = 0;

  mark(mark: SnapshotMark, marks: SnapshotMarks): void {
    this.#ensure(FIXED_LENGTH);
    this.#added(
      encodeSnapshotMark(
        new SnapshotMarkerEncoder().wrapAndApplyHeader(this.buffer, this.#end, this.#header),
        SnapshotType.CONSENSUS_MODULE,
        mark,
        marks,
      ),
    );
  }

  /** This message repeats the counts of the first service, for releases that know only one service. */
  state({ nextSessionId, pendingMessages: [first] }: ConsensusModuleContent): void {
    this.#ensure(FIXED_LENGTH);
    this.#added(
      new ConsensusModuleEncoder()
        .wrapAndApplyHeader(this.buffer, this.#end, this.#header)
        .nextSessionId(nextSessionId)
        .nextServiceSessionId(first?.nextServiceSessionId ?? 0n)
        .logServiceSessionId(first?.logServiceSessionId ?? 0n)
        .pendingMessageCapacity(first?.byteLength ?? 0),
    );
  }

  session(session: ClusterSession): void {
    this.#ensure(FIXED_LENGTH + 4 * session.responseChannel.length);
    this.#added(
      new ClusterSessionEncoder()
        .wrapAndApplyHeader(this.buffer, this.#end, this.#header)
        .clusterSessionId(session.id)
        .correlationId(session.correlationId)
        .openedLogPosition(session.openedLogPosition)
        .timeOfLastActivity(NO_TIME)
        .closeReason(session.closeReason)
        .responseStreamId(session.responseStreamId)
        .responseChannel(session.responseChannel),
    );
  }

  timer(correlationId: bigint, deadline: bigint): void {
    this.#ensure(FIXED_LENGTH);
    this.#added(
      this.#timer
        .wrapAndApplyHeader(this.buffer, this.#end, this.#header)
        .correlationId(correlationId)
        .deadline(deadline),
    );
  }

  /**
   * Encodes the pending messages of a service. If the log has messages that the service has not offered by now, it
   * never will: its count continues after them.
   */
  pendingMessages(messages: PendingServiceMessages): void {
    this.#ensure(FIXED_LENGTH);
    this.#added(
      new PendingMessageTrackerEncoder()
        .wrapAndApplyHeader(this.buffer, this.#end, this.#header)
        .nextServiceSessionId(messages.isEmpty ? messages.logServiceSessionId + 1n : messages.nextServiceSessionId)
        .logServiceSessionId(messages.logServiceSessionId)
        .pendingMessageCapacity(messages.byteLength)
        .serviceId(messages.serviceId),
    );
    messages.forEach(({ buffer }) => {
      this.copy(buffer, 0, buffer.capacity);
    });
  }

  copy(buffer: AtomicBuffer, offset: number, length: number): void {
    this.#ensure(length);
    this.buffer.putBytes(this.#end, buffer, offset, length);
    this.#moveEnd(length);
  }

  memberList(list: MemberList): void {
    this.#ensure(memberListLength(list.members));
    this.#added(encodeMemberList(this.buffer, this.#end, list, NO_TIME));
  }

  checksums(services: readonly ServiceChecksum[]): void {
    this.#ensure(FIXED_LENGTH + SERVICE_CHECKSUM_LENGTH * services.length);
    const message = new SnapshotChecksumsEncoder()
      .wrapAndApplyHeader(this.buffer, this.#end, this.#header)
      .checksum(crc32c().compute(this.buffer, 0, this.#end));
    const group = message.servicesCount(services.length);
    for (const { serviceId, length, checksum } of services) {
      group.next().serviceId(serviceId).length(length).checksum(checksum);
    }
    this.#added(message);
  }

  #added(message: { encodedLength(): number }): void {
    this.#moveEnd(HEADER_LENGTH + message.encodedLength());
  }

  #moveEnd(length: number): void {
    this.#end += length;
    this.ends.push(this.#end);
  }

  #ensure(length: number): void {
    const needed = this.#end + length;
    if (needed > this.buffer.capacity) {
      const larger = AtomicBuffer.allocate(Math.max(needed, 2 * this.buffer.capacity));
      larger.putBytes(0, this.buffer, 0, this.#end);
      this.buffer = larger;
    }
  }
}
