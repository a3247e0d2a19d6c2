import type { AtomicBuffer } from '../../../agrona/internal.ts';
import {
  ControlledFragmentAction,
  type Header,
  type Image,
  ImageControlledFragmentAssembler,
} from '../../../client/internal.ts';
import { sbeBuffer } from '../../../sbe/mod.ts';
import { NEW_SBE_RULES_MARK } from '../../../sbe/rules/mod.ts';
import {
  ClientSessionDecoder,
  ClusterTimeUnit,
  MessageHeaderDecoder,
  SnapshotMark,
  SnapshotMarkerDecoder,
} from '../../codecs/mod.ts';
import { SnapshotMarkReader, SnapshotType } from '../../protocol/mod.ts';
import { checkSchema } from '../consensus-module/service-adapter.ts';
import type { SessionParameters } from '../state/container-client-session.ts';
import { announceMessage, MORE_FOLLOWS } from './truncation.ts';

const { BREAK, CONTINUE } = ControlledFragmentAction;
const FRAGMENT_LIMIT = 10;

/**
 * Reads the container's part of a snapshot, up to its end marker. The messages after it belong to the service.
 *
 *     BEGIN  session  session ...  END  | messages of the service ...
 *
 * Upstream: `ServiceSnapshotLoader`.
 */
export class ServiceSnapshotLoader {
  appVersion = 0;
  timeUnit: ClusterTimeUnit = ClusterTimeUnit.NULL_VAL;
  hasNewSbeRules: boolean = false;
  private readonly marks = new SnapshotMarkReader(SnapshotType.SERVICE);
  private readonly image: Image;
  private readonly onSession: (session: SessionParameters) => void;
  private readonly messageHeader = new MessageHeaderDecoder();
  private readonly marker = new SnapshotMarkerDecoder();
  private readonly clientSession = new ClientSessionDecoder();
  private readonly assembler = new ImageControlledFragmentAssembler((buffer, offset, length, frame) =>
    this.onMessage(buffer, offset, length, frame),
  );

  constructor(image: Image, onSession: (session: SessionParameters) => void) {
    this.image = image;
    this.onSession = onSession;
  }

  /** Whether the end marker was read. */
  get isDone(): boolean {
    return this.marks.isDone;
  }

  /** Reads the next messages, and returns the number of fragments. @throws AeronError INVALID_SNAPSHOT, UNKNOWN_SCHEMA */
  poll(): number {
    return this.image.controlledPoll(this.assembler.onFragment, FRAGMENT_LIMIT);
  }

  private onMessage(buffer: AtomicBuffer, offset: number, length: number, frame: Header): ControlledFragmentAction {
    // The buffer ends where the message ends, so that reading beyond it throws.
    const message = sbeBuffer(buffer.u8.subarray(offset, offset + length));
    const header = this.messageHeader.wrap(message, 0);
    checkSchema(header.schemaId());
    const bodyOffset = MessageHeaderDecoder.ENCODED_LENGTH;
    const blockLength = header.blockLength();
    const version = header.version();
    switch (header.templateId()) {
      case SnapshotMarkerDecoder.TEMPLATE_ID:
        return this.onMarker(this.marker.wrap(message, bodyOffset, blockLength, version), frame);
      case ClientSessionDecoder.TEMPLATE_ID:
        this.onSession(toSession(this.clientSession.wrap(message, bodyOffset, blockLength, version)));
        return CONTINUE;
      default:
        return CONTINUE;
    }
  }

  private onMarker(marker: SnapshotMarkerDecoder, frame: Header): ControlledFragmentAction {
    switch (this.marks.onMarker(marker)) {
      case SnapshotMark.BEGIN:
        this.appVersion = marker.appVersion();
        this.timeUnit = marker.timeUnit();
        this.hasNewSbeRules = frame.reservedValue === BigInt(NEW_SBE_RULES_MARK);
        return CONTINUE;
      case SnapshotMark.END:
        if (frame.reservedValue === MORE_FOLLOWS) {
          announceMessage(this.image, frame.position);
        }
        return BREAK;
      default:
        return CONTINUE;
    }
  }
}

function toSession(decoder: ClientSessionDecoder): SessionParameters {
  const id = decoder.clusterSessionId();
  const responseStreamId = decoder.responseStreamId();
  const responseChannel = decoder.responseChannel();
  const encodedPrincipal = new Uint8Array(decoder.encodedPrincipalLength());
  decoder.getEncodedPrincipal(encodedPrincipal);
  return { id, responseStreamId, responseChannel, encodedPrincipal };
}
