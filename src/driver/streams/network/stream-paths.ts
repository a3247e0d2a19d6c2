import { AeronEvent, AtomicBuffer } from '../../../agrona/internal.ts';
import type { SocketAddress } from '../../../platform/mod.ts';
import { HeaderFlyweight, RttMeasurementFlyweight } from '../../../protocol/internal.ts';
import type { DriverContext } from '../../driver-context.ts';
import { DatagramBatch } from '../../media/datagram-batch.ts';
import { DatagramSplitter, MAX_PIECE_LENGTH } from '../../media/datagram-pieces.ts';
import type { DestinationSender } from '../../media/multi-snd-destination.ts';
import { PathLimit, SHORTEST_PROBE_LENGTH } from './path-limit.ts';

/** Receivers beyond this number replace the oldest. */
const MAX_PATHS = 256;
const MAX_DATAGRAM_LENGTH = 64 * 1024;
const MAX_WARNINGS = 16;

const { PROBE_FLAG, REPLY_FLAG } = RttMeasurementFlyweight;

/** What the streams of one driver share. */
interface Shared {
  readonly splitter: DatagramSplitter;
  /** Only its header is ever written, so the padding reveals nothing. */
  readonly probe: DatagramBatch;
  readonly warnings: Set<string>;
}

const sharedByDriver = new WeakMap<DriverContext, Shared>();

function sharedOf(context: DriverContext): Shared {
  const { platform } = context;
  const shared = sharedByDriver.get(context) ?? {
    splitter: new DatagramSplitter(platform),
    probe: new DatagramBatch(platform.allocate(MAX_DATAGRAM_LENGTH), 1),
    warnings: new Set(),
  };
  sharedByDriver.set(context, shared);
  return shared;
}

interface Stream {
  readonly sessionId: number;
  readonly streamId: number;
  readonly mtuLength: number;
}

/** Whether the driver's `mtuLength` was lowered, and a stream has kept the longer frames of its recording or its channel. */
export function exceedsLoweredMtu({ mtuLength }: DriverContext, streamMtuLength: number): boolean {
  return mtuLength < streamMtuLength && streamMtuLength <= MAX_PIECE_LENGTH;
}

/**
 * Fits the datagrams of one stream to the path to each receiver. The frames stay as they are, because their lengths determine the
 * positions of a log. A stream has none of this until a retransmission has failed, or unless it `exceedsLoweredMtu`.
 */
export class StreamPaths implements DestinationSender {
  readonly #context: DriverContext;
  readonly #stream: Stream;
  readonly #endpoint: DestinationSender;
  readonly #shared: Shared;
  readonly #maxLength: number;
  readonly #paths = new Map<string, PathLimit>();

  constructor(context: DriverContext, stream: Stream, endpoint: DestinationSender) {
    this.#context = context;
    this.#stream = stream;
    this.#endpoint = endpoint;
    this.#shared = sharedOf(context);
    this.#maxLength = exceedsLoweredMtu(context, stream.mtuLength) ? context.mtuLength : stream.mtuLength;
  }

  sendBatchTo(batch: DatagramBatch, to: SocketAddress, ifRefused = 0): number {
    const path = this.#paths.get(to.key);
    const limit = path?.joinsPieces === true ? Math.min(path.length, this.#maxLength) : this.#stream.mtuLength;
    return limit < this.#stream.mtuLength && limit > SHORTEST_PROBE_LENGTH
      ? this.#shared.splitter.send(batch, limit, this.#endpoint, to, ifRefused)
      : this.#endpoint.sendBatchTo(batch, to, ifRefused);
  }

  /** Probes the path to a receiver if that is due. @param isLoss whether it has asked for the same data again */
  onFeedback(to: SocketAddress, nowNs: number, isLoss: boolean): void {
    const { mtuLength } = this.#stream;
    let path = this.#paths.get(to.key);
    if (path === undefined && (isLoss || this.#maxLength < mtuLength)) {
      path = new PathLimit(mtuLength);
      if (this.#paths.set(to.key, path).size > MAX_PATHS) {
        this.#paths.delete(this.#paths.keys().next().value!);
      }
    }
    for (const length of path?.takeTurn(nowNs, isLoss) ? path.probeLengths : []) {
      this.#sendProbe(length, to);
    }
  }

  /** Processes the reply to a probe. */
  onEcho(buffer: AtomicBuffer, offset: number, from: SocketAddress): void {
    const path = this.#paths.get(from.key);
    const length = -Number(RttMeasurementFlyweight.echoTimestampNs(buffer, offset));
    const joinsPieces = (HeaderFlyweight.flags(buffer, offset) & PROBE_FLAG) !== 0;
    if (path?.onEcho(length, joinsPieces) && !(joinsPieces && this.#maxLength <= path.length)) {
      this.#report(path, from);
    }
  }

  /** Every driver answers an RTT measurement, whatever follows it in the datagram. Its timestamp carries the length. */
  #sendProbe(length: number, to: SocketAddress): void {
    const { probe } = this.#shared;
    const { sessionId, streamId } = this.#stream;
    const buffer = AtomicBuffer.over(probe.memory);
    RttMeasurementFlyweight.encode(buffer, 0, REPLY_FLAG | PROBE_FLAG, sessionId, streamId, BigInt(-length), 0n, 0n);
    probe.clear();
    probe.add(0, length);
    this.#endpoint.sendBatchTo(probe, to, 0);
  }

  #report({ joinsPieces, length }: PathLimit, { host }: SocketAddress): void {
    const { errorHandler, platform } = this.#context;
    const { warnings } = this.#shared;
    const outcome = joinsPieces
      ? 'Longer ones are now sent in pieces'
      : 'Its driver cannot join pieces, as that of aeron-ts 0.6 does, so longer messages do not arrive';
    const text =
      `the network loses long datagrams to ${host}: those of ${this.#stream.mtuLength} bytes do not arrive` +
      (length > SHORTEST_PROBE_LENGTH
        ? `, and those of ${length} do. ${outcome}. Set aeron.mtu.length=${length} (AERON_MTU_LENGTH) on both sides`
        : ', nor do much shorter ones. Check the MTU of each link on the way, which must be at least 576');
    if (!warnings.has(text) && warnings.size < MAX_WARNINGS) {
      warnings.add(text);
      platform.environment.warn(text);
    }
    errorHandler(new AeronEvent('LONG_PACKETS_LOST', text));
  }
}
