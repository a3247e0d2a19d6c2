import { describeOption, type ErrorHandler, KIB, spaceCheckDelayNs } from '../../../agrona/internal.ts';
import { ClusterEvent } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';
import { CONSENSUS_MODULE_OPTIONS } from '../options.ts';

/** The stages of a disk that fills, from the last to the first. Members without `purgeLog` only know NONE and PLENTY. */
export const Room = {
  /** The member takes no new work: the remaining space is for work that was accepted before, and for elections. */
  NONE: 0,
  /** Replays that keep old data are stopped. */
  SCARCE: 1,
  /** Snapshots are taken early, and only the latest one is kept. */
  SHORT: 2,
  /** The member warns. */
  LOW: 3,
  PLENTY: 4,
} as const;
export type Room = (typeof Room)[keyof typeof Room];

/** The free space below which a stage begins, in multiples of `purgeStorageSpaceThreshold`, and what the member then says. */
const STAGES = {
  [Room.LOW]: [2, '; with half of that, this member will keep only its latest snapshot and the log after it'],
  [Room.SHORT]: [1, ', so this member keeps only its latest snapshot and the log after it'],
  [Room.SCARCE]: [0.5, ', so this member keeps only its latest snapshot, and stops replays of what came before it'],
} as const;

/** The growth of the log after which the space is checked in any case: another program can reserve a whole disk at once. */
const UNCHECKED_LENGTH = 64 * KIB;

/** Watches the free space on the disk of this member. */
export class DiskRoom {
  room: Room = Room.PLENTY;
  /** The free bytes at the last check. */
  #free: number = Number.POSITIVE_INFINITY;
  readonly #context: ConsensusModuleContext;
  readonly #report: ErrorHandler;
  /** The worst stage that was reported since the disk last had plenty of space. Each purge leaves a stage for a while. */
  #reported: Room = Room.PLENTY;
  #deadlineNs: number = Number.NEGATIVE_INFINITY;
  #checkedPosition: number = 0;

  constructor(context: ConsensusModuleContext, report: ErrorHandler) {
    this.#context = context;
    this.#report = report;
  }

  /** The length of the log after which a snapshot is due, so that the log before it can go; 0 while there is space. */
  get earlySnapshotLength(): number {
    const { purgeLog, purgeStorageSpaceThreshold } = this.#context;
    return purgeLog && this.room <= Room.SHORT ? purgeStorageSpaceThreshold / 8 : 0;
  }

  /**
   * Whether old data of this length may stay on a disk that is short of space. It may take a quarter of what would be free without
   * it, so that it is purged before the next snapshot needs the space.
   */
  canSpare(length: number): boolean {
    return length <= (this.#free + length) / 4;
  }

  /**
   * The length of the log for which the next snapshot may wait, after one of this length. It leaves room for two snapshots that
   * have grown by as much, before the first warning.
   */
  deferredLength(snapshotLength: number): number {
    const spare = this.#free - STAGES[Room.LOW][0] * this.#context.purgeStorageSpaceThreshold;
    return Math.max(0, Math.min(snapshotLength, spare / 2 - snapshotLength));
  }

  /** Checks the free space if that is due, and reports when it has become less. Returns whether there is space for new work. */
  look(nowNs: number, appendPosition: number): boolean {
    if (nowNs < this.#deadlineNs && Math.abs(appendPosition - this.#checkedPosition) < UNCHECKED_LENGTH) {
      return true;
    }
    const { clusterDir, lowStorageSpaceThreshold, platform, purgeStorageSpaceThreshold } = this.#context;
    let free: number;
    try {
      free = platform.files.usableSpace(clusterDir);
    } catch {
      // A failed disk is detected when it is written to.
      return this.room !== Room.NONE;
    }
    const firstThreshold = Math.max(lowStorageSpaceThreshold, STAGES[Room.LOW][0] * purgeStorageSpaceThreshold);
    this.#deadlineNs = nowNs + spaceCheckDelayNs(free - firstThreshold);
    this.#checkedPosition = appendPosition;
    const room = this.#roomOf(free);
    if (room < this.room && (room < this.#reported || room === Room.NONE)) {
      this.#reported = room;
      this.#report(new ClusterEvent(this.#describe(room, free)));
    } else if (room === Room.PLENTY) {
      this.#reported = room;
    }
    this.room = room;
    this.#free = free;
    return room !== Room.NONE;
  }

  #roomOf(free: number): Room {
    const { lowStorageSpaceThreshold, purgeLog, purgeStorageSpaceThreshold: threshold } = this.#context;
    if (free <= lowStorageSpaceThreshold) {
      return Room.NONE;
    }
    if (!purgeLog || free >= STAGES[Room.LOW][0] * threshold) {
      return Room.PLENTY;
    }
    return [Room.SCARCE, Room.SHORT].find((room) => free < STAGES[room][0] * threshold) ?? Room.LOW;
  }

  #describe(room: Room, free: number): string {
    const { clusterDir, lowStorageSpaceThreshold, purgeStorageSpaceThreshold } = this.#context;
    if (room === Room.NONE) {
      return (
        `no space for new work: the disk of ${clusterDir} has ${free} bytes left, and this member continues when there are more than ` +
        `${lowStorageSpaceThreshold}; free space there, or lower ${describeOption(CONSENSUS_MODULE_OPTIONS, 'lowStorageSpaceThreshold')}`
      );
    }
    const [factor, consequence] = STAGES[room as keyof typeof STAGES];
    // The text is the same each time, so that it takes one entry of the error log.
    return (
      `little space: the disk of ${clusterDir} has less than ${factor * purgeStorageSpaceThreshold} bytes left${consequence}; free ` +
      `space there, or lower ${describeOption(CONSENSUS_MODULE_OPTIONS, 'purgeStorageSpaceThreshold')}`
    );
  }
}
