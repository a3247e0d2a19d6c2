import type { AtomicBuffer } from '../../../src/agrona/mod.ts';
import type { Image } from '../../../src/client/mod.ts';
import { type Cluster, ClusterRole } from '../../../src/cluster/mod.ts';
import { MessageHeaderEncoder, UseFormatEncoder } from '../../../src/kit/codecs/mod.ts';
import { type LogFormat, NEWEST_FORMAT } from '../../../src/kit/encoding/mod.ts';
import { decodeMessage, KitService } from '../../../src/kit/host/mod.ts';

/** Loses the offers of a format, while `isLost` says so. */
export function loseFormatOffers(cluster: Cluster, isLost: () => boolean): void {
  const offer = cluster.offer.bind(cluster);
  cluster.offer = (buffer: AtomicBuffer, offset = 0, length = buffer.capacity) =>
    decodeMessage(buffer, offset, length)?.kind === 'useFormat' && isLost() ? 1 : offer(buffer, offset, length);
}

/** The service of an earlier release, as far as its log goes: it offers no format but its own, and lets no client wait for one. */
export class EarlierService extends KitService {
  /** The newest format of that release. */
  protected readonly ownFormat: LogFormat = 1;
  #isOpening = false;

  /** False makes it a service of this release. */
  protected get isEarlier(): boolean {
    return true;
  }

  override get format(): LogFormat {
    return this.#isOpening && this.isEarlier ? NEWEST_FORMAT : super.format;
  }

  override onStart(cluster: Cluster, snapshotImage: Image | undefined): void {
    const offer = cluster.offer.bind(cluster);
    cluster.offer = (buffer: AtomicBuffer, offset = 0, length = buffer.capacity) => {
      if (
        this.isEarlier &&
        decodeMessage(buffer, offset, length)?.kind === 'useFormat' &&
        cluster.role === ClusterRole.LEADER
      ) {
        if (this.core.format >= this.ownFormat) {
          return 1;
        }
        new UseFormatEncoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderEncoder()).format(this.ownFormat);
      }
      return offer(buffer, offset, length);
    };
    super.onStart(cluster, snapshotImage);
  }

  override onSessionMessage(...message: Parameters<KitService['onSessionMessage']>): void {
    const [, , buffer, offset, length] = message;
    this.#isOpening = decodeMessage(buffer, offset, length)?.kind === 'openClient';
    super.onSessionMessage(...message);
    this.#isOpening = false;
  }
}

/** Returns the class of a release whose new logs have this format. */
export function serviceOfFormat(format: LogFormat): typeof KitService {
  return class extends EarlierService {
    protected override readonly ownFormat: LogFormat = format;
  };
}
