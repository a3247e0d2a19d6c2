import {
  ClusterTimeUnit,
  SnapshotMark,
  type SnapshotMarkerDecoder,
  type SnapshotMarkerEncoder,
} from '../codecs/mod.ts';
import { ClusterError } from './errors.ts';

/** The type ids in the markers of a snapshot, which identify the component that has taken it. */
export const SnapshotType = {
  CONSENSUS_MODULE: 1n,
  SERVICE: 2n,
} as const;
export type SnapshotType = (typeof SnapshotType)[keyof typeof SnapshotType];

/** The content of the markers at the beginning and at the end of a snapshot. */
export interface SnapshotMarks {
  /** The position of the log at which the snapshot was taken. */
  readonly logPosition: number;
  readonly leadershipTermId: number;
  readonly timeUnit: ClusterTimeUnit;
  /** Version of the application; see `SemanticVersion`. */
  readonly appVersion: number;
}

/** Encodes a marker. The encoder must be wrapped, with its header applied. */
export function encodeSnapshotMark(
  encoder: SnapshotMarkerEncoder,
  type: SnapshotType,
  mark: SnapshotMark,
  { logPosition, leadershipTermId, timeUnit, appVersion }: SnapshotMarks,
): SnapshotMarkerEncoder {
  return encoder
    .typeId(type)
    .logPosition(logPosition)
    .leadershipTermId(leadershipTermId)
    .index_(0)
    .mark(mark)
    .timeUnit(timeUnit)
    .appVersion(appVersion);
}

/** Checks the markers of a snapshot while it is read. */
export class SnapshotMarkReader {
  /** Whether the marker at the end was read. */
  isDone = false;
  private readonly type: SnapshotType;
  private hasBegun = false;

  constructor(type: SnapshotType) {
    this.type = type;
  }

  /** @throws ClusterError INVALID_SNAPSHOT for a snapshot of another type, or a marker out of order */
  onMarker(marker: SnapshotMarkerDecoder): SnapshotMark {
    const typeId = marker.typeId();
    if (typeId !== this.type) {
      throw new ClusterError('INVALID_SNAPSHOT', `unexpected snapshot type: ${typeId}, expected is ${this.type}`);
    }
    const mark = marker.mark();
    if (mark === SnapshotMark.BEGIN && this.hasBegun) {
      throw new ClusterError('INVALID_SNAPSHOT', 'already in snapshot');
    }
    if (mark === SnapshotMark.END && !this.hasBegun) {
      throw new ClusterError('INVALID_SNAPSHOT', 'missing begin snapshot');
    }
    this.hasBegun ||= mark === SnapshotMark.BEGIN;
    this.isDone ||= mark === SnapshotMark.END;
    return mark;
  }
}

/** Returns the time unit of a log or a snapshot. Those of old versions do not contain it, and use milliseconds. */
export function timeUnitOf(unit: ClusterTimeUnit): ClusterTimeUnit {
  return unit === ClusterTimeUnit.NULL_VAL ? ClusterTimeUnit.MILLIS : unit;
}

/** The name of a unit as Java's `TimeUnit` prints it, such as 'MILLISECONDS'. */
export function timeUnitName(unit: ClusterTimeUnit): string {
  switch (unit) {
    case ClusterTimeUnit.NANOS:
      return 'NANOSECONDS';
    case ClusterTimeUnit.MICROS:
      return 'MICROSECONDS';
    default:
      return 'MILLISECONDS';
  }
}
