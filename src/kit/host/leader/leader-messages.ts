import { AtomicBuffer } from '../../../agrona/internal.ts';
import { type Cluster, ClusterRole } from '../../../cluster/service/mod.ts';
import { localTimeZone, unguarded } from '../../../platform/guard/mod.ts';
import {
  ExpireDataEncoder,
  LimitGrowthEncoder,
  MessageHeaderEncoder,
  PrepareVersionEncoder,
  ReleaseStepEncoder,
  UseFormatEncoder,
  UseVersionEncoder,
} from '../../codecs/mod.ts';
import { encode as encodeValue, type LogFormat, rulesOfFormat } from '../../encoding/mod.ts';
import type { ClientMessage } from '../machine/client-messages.ts';
import type { ReleaseStep } from '../machine/releases.ts';

/**
 * The time after which the leader repeats an offer that has not appeared in the log, in milliseconds. The consensus module
 * drops offers of a member that has made fewer than earlier leaders, for example because it had an earlier release.
 */
const OFFER_AGAIN_MS = 1000;
const MAX_LENGTH = 8 * 1024;
const KINDS = new Set<ClientMessage['kind']>([
  'useFormat',
  'limitGrowth',
  'expireData',
  'prepareVersion',
  'useVersion',
  'releaseStep',
]);

const header = new MessageHeaderEncoder();

/**
 * The messages that only the service of the leader offers to the log, for the services of all members. None is offered while
 * the last one may still be on its way there.
 */
export class LeaderMessages {
  readonly #cluster: Cluster;
  /** The cluster time at which this member has offered a message that has not appeared in the log yet. */
  #offeredMs = -Infinity;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  useFormat(nowMs: number, format: LogFormat): void {
    this.#tell(nowMs, (buffer) => {
      const encoder = new UseFormatEncoder().wrapAndApplyHeader(buffer, 0, header).format(format);
      const zone = unguarded(localTimeZone);
      // The second element keeps the strictness.
      encoder.putPayload(encodeValue(rulesOfFormat(format).everyRefusal ? zone : [zone, true]));
      return encoder;
    });
  }

  /** Independent of the other messages, and harmless if it is logged twice. */
  limitGrowth(isLimited: boolean): void {
    const buffer = AtomicBuffer.allocate(MAX_LENGTH);
    this.#offer(
      buffer,
      0,
      new LimitGrowthEncoder().wrapAndApplyHeader(buffer, 0, header).isLimited(isLimited ? 1 : 0).limit,
    );
  }

  /** Independent of the other messages, and harmless if it is logged twice. */
  expire(maxAgeMs: number): void {
    const buffer = AtomicBuffer.allocate(MAX_LENGTH);
    this.#offer(buffer, 0, new ExpireDataEncoder().wrapAndApplyHeader(buffer, 0, header).maxAgeMs(maxAgeMs).limit);
  }

  prepareVersion(nowMs: number, version: number): void {
    this.#tell(nowMs, (buffer) =>
      new PrepareVersionEncoder().wrapAndApplyHeader(buffer, 0, header).serviceVersion(version),
    );
  }

  useVersion(nowMs: number, version: number, preparedAt: number): void {
    this.#tell(nowMs, (buffer) =>
      new UseVersionEncoder().wrapAndApplyHeader(buffer, 0, header).preparedAt(preparedAt).serviceVersion(version),
    );
  }

  releaseStep(nowMs: number, step: ReleaseStep): void {
    this.#tell(nowMs, (buffer) => {
      const encoder = new ReleaseStepEncoder().wrapAndApplyHeader(buffer, 0, header);
      encoder.putPayload(encodeValue(step));
      return encoder;
    });
  }

  /** Called with each message of a service in the log. Returns whether it is one of these. */
  hear({ kind }: ClientMessage, buffer: AtomicBuffer, offset: number, length: number): boolean {
    if (!KINDS.has(kind)) {
      return false;
    }
    if (this.#cluster.role !== ClusterRole.LEADER) {
      // The consensus module expects as many offers from each member: otherwise, it would drop the next one that this member
      // makes as the leader. It drops this one, because the log has it already.
      this.#offer(buffer, offset, length);
    }
    if (kind !== 'expireData' && kind !== 'limitGrowth') {
      this.#offeredMs = -Infinity;
    }
    return true;
  }

  /** Called in a new term, where an offer of the last one cannot appear any more. */
  onTerm(): void {
    this.#offeredMs = -Infinity;
  }

  #tell(nowMs: number, encode: (buffer: AtomicBuffer) => { readonly limit: number }): void {
    if (nowMs - this.#offeredMs >= OFFER_AGAIN_MS) {
      this.#offeredMs = nowMs;
      const buffer = AtomicBuffer.allocate(MAX_LENGTH);
      this.#offer(buffer, 0, encode(buffer).limit);
    }
  }

  #offer(buffer: AtomicBuffer, offset: number, length: number): void {
    while (this.#cluster.offer(buffer, offset, length) < 0) {
      this.#cluster.idleStrategy.idle(0);
    }
  }
}
