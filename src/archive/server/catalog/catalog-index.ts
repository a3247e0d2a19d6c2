import { AeronError } from '../../../agrona/internal.ts';
import { CATALOG_ADVICE } from './catalog-file.ts';

/**
 * The offset of each valid recording in the catalog: pairs of recording id and offset, both ascending.
 * Upstream: `io.aeron.archive.CatalogIndex`.
 */
export class CatalogIndex {
  private readonly ids: number[] = [];
  private readonly offsets: number[] = [];

  get size(): number {
    return this.ids.length;
  }

  /** @throws AeronError INVALID_CATALOG when the id is not greater than all others */
  add(recordingId: number, offset: number): void {
    const last = this.ids.at(-1);
    if (recordingId < 0 || (last !== undefined && recordingId <= last)) {
      throw new AeronError(
        'INVALID_CATALOG',
        `archive.catalog is damaged: the recording id ${recordingId} at offset ${offset} does not follow ` +
          `${last ?? 'none'}; ${CATALOG_ADVICE}`,
      );
    }
    this.ids.push(recordingId);
    this.offsets.push(offset);
  }

  /** Removes a recording and returns its offset; undefined when it is not in the index. */
  remove(recordingId: number): number | undefined {
    const at = this.find(recordingId);
    if (at < 0) {
      return undefined;
    }
    this.ids.splice(at, 1);
    return this.offsets.splice(at, 1)[0];
  }

  /** The offset of a recording; undefined when there is no valid recording with this id. */
  offsetOf(recordingId: number): number | undefined {
    return this.offsets[this.find(recordingId)];
  }

  /** The id of the recording at `index`, counted from 0. */
  idAt(index: number): number {
    return this.ids[index]!;
  }

  /** The offset of the recording at `index`, counted from 0. */
  offsetAt(index: number): number {
    return this.offsets[index]!;
  }

  /** Index of the first recording whose id is at least `recordingId`; `size` when there is none. */
  firstFrom(recordingId: number): number {
    let low = 0;
    let high = this.ids.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.ids[middle]! < recordingId) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** Sets the offset of a recording, if it is in the index. */
  move(recordingId: number, offset: number): void {
    const at = this.find(recordingId);
    if (at >= 0) {
      this.offsets[at] = offset;
    }
  }

  private find(recordingId: number): number {
    const at = this.firstFrom(recordingId);
    return this.ids[at] === recordingId ? at : -1;
  }
}
