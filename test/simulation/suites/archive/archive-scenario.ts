import { MILLISECOND_NS } from '../../../../src/agrona/internal.ts';
import { FrameDescriptor } from '../../../../src/protocol/internal.ts';
import { Draw } from '../../../../src/simulation/draw.ts';

/** File operations before which a process may be killed. */
const FATAL_OPERATIONS = ['open', 'sync', 'write', 'truncate', 'rename', 'remove'] as const;
/** The longest message that is sent in one datagram, and in one frame within a machine: longer than a page. */
export const LONGEST = 1376;
export const LONGEST_LOCAL = 8160;

/**
 * A moment in the middle of a program: after this many file or network operations, optionally counting only those with one name.
 */
interface Moment {
  readonly operations: number;
  readonly name?: (typeof FATAL_OPERATIONS)[number] | undefined;
}

/** A fault of the archive while it records. */
export type ArchiveFault =
  | { readonly kind: 'none' }
  /** The archive's process is killed. */
  | ({ readonly kind: 'kill' } & Moment)
  /** The machine loses power, at once or in the middle of the archive's program. */
  | { readonly kind: 'crash'; readonly unsynced: 'torn' | 'cut' | 'lost' | 'kept'; readonly at: Moment | undefined }
  /** The disk becomes full. */
  | { readonly kind: 'full' }
  /** These fractions of all writes, syncs and reads fail. */
  | { readonly kind: 'errors'; readonly writeError: number; readonly syncError: number; readonly readError: number };

/** One round of a run: a stream is recorded, the fault happens, and everything is repaired and checked. */
export interface ArchiveRound {
  /** Extends an existing recording, if there is one; otherwise starts a new one. */
  readonly extends: boolean;
  readonly messages: number;
  readonly maxLength: number;
  /** Fraction of messages that contain only zeros, like data that was never written. */
  readonly zeros: number;
  readonly fault: ArchiveFault;
  /** When the fault happens, in nanoseconds after the first message. */
  readonly faultNs: number;
  /** If set, the fault happens when a segment has only this many bytes left, so that the next messages start another file. */
  readonly borderLength: number | undefined;
  /** Whether old segments are purged at the end of the round. */
  readonly purges: boolean;
  /** Whether a bit flips in acknowledged data while the archive is down. It is corrected later. */
  readonly flipsBit: boolean;
  /** When the next archive is killed during its start; undefined if it is not. */
  readonly interruption: Interruption | undefined;
}

export interface Interruption extends Moment {
  /** The fate of unsynced data if the machine loses power at that moment; undefined if it does not. */
  readonly unsynced: 'torn' | 'cut' | 'lost' | undefined;
}

/** Administrative tasks on recordings. */
export const ARCHIVE_CHORES = [
  'truncate',
  'purge segments',
  'delete segments',
  'attach segments',
  'migrate',
  'purge',
  'replicate',
  'replay a part',
  'replay to a limit',
  'purge under a replay',
  'extend elsewhere',
] as const;
export type ArchiveChore = (typeof ARCHIVE_CHORES)[number];

/** An administrative task during which a fault happens, and the round after it. */
interface ChoreUnderFault {
  readonly chore: ArchiveChore;
  readonly fault: ArchiveFault;
  readonly round: ArchiveRound;
}

export interface ArchiveScenario {
  readonly seed: number;
  /** Whether the client runs on another machine than the archive. */
  readonly isRemote: boolean;
  readonly fileSyncLevel: number;
  readonly checksum: string | undefined;
  readonly segmentFileLength: number;
  /** Duration of a sync of the disk, in nanoseconds. */
  readonly syncLatencyNs: number;
  readonly rounds: readonly ArchiveRound[];
  /** The administrative tasks after the rounds. */
  readonly chores: readonly ChoreUnderFault[];
}

export function drawArchiveScenario(seed: number): ArchiveScenario {
  const draw = Draw.seeded(seed, 'archive');
  const fileSyncLevel = draw.pick([0, 1, 1, 2]);
  const flips = draw.fork('flips');
  const drawn = Array.from({ length: draw.between(2, 5) }, () => drawRound(draw, fileSyncLevel));
  const isRemote = draw.chance(0.35);
  const checksum = draw.chance(0.4) ? draw.pick(['CRC-32', 'CRC-32C']) : undefined;
  // In long frames, zeros can fill a whole page.
  const stretched = <T extends Omit<ArchiveRound, 'flipsBit'>>(round: T): T =>
    isRemote || round.zeros < 1 ? round : { ...round, messages: 20, maxLength: LONGEST_LOCAL };
  const rounds = drawn.map((round) => ({
    ...stretched(round),
    flipsBit:
      flips.chance(0.5) &&
      round.fault.kind === 'kill' &&
      round.interruption === undefined &&
      round.zeros === 0 &&
      checksum !== undefined,
  }));
  return {
    seed,
    isRemote,
    fileSyncLevel,
    checksum,
    segmentFileLength: draw.pick([64, 128]) * 1024,
    syncLatencyNs: draw.chance(0.8) ? draw.magnitude(10_000, 2 * MILLISECOND_NS) : 0,
    rounds,
    chores: drawChores(Draw.seeded(seed, 'chores'), fileSyncLevel).map((chore) => ({
      ...chore,
      round: stretched(chore.round),
    })),
  };
}

/** Draws the administrative tasks from a separate random sequence, so that they do not affect the rounds of a seed. */
function drawChores(draw: Draw, fileSyncLevel: number): ChoreUnderFault[] {
  return Array.from({ length: draw.between(0, 4) }, () => ({
    chore: draw.pick(['truncate', 'truncate', ...ARCHIVE_CHORES]),
    fault: draw.chance(0.3) ? { kind: 'none' } : drawFault(draw, fileSyncLevel),
    round: { ...drawRound(draw, fileSyncLevel), flipsBit: false },
  }));
}

function drawRound(draw: Draw, fileSyncLevel: number): Omit<ArchiveRound, 'flipsBit'> {
  const hasSegments = draw.chance(0.3);
  const fault = drawFault(draw, fileSyncLevel);
  // Without syncs, a crash is interesting if written data looks as if it was never written.
  const isZeros = fileSyncLevel === 0 && fault.kind === 'crash' && draw.chance(0.7);
  const zeros = draw.chance(0.3) ? draw.real(1) : 0;
  return {
    extends: draw.chance(0.5),
    messages: hasSegments ? draw.between(60, 160) : draw.magnitude(5, 400),
    maxLength: hasSegments || isZeros ? LONGEST : draw.magnitude(1, LONGEST),
    zeros: isZeros ? 1 : zeros,
    fault,
    faultNs: draw.magnitude(MILLISECOND_NS / 10, 100 * MILLISECOND_NS),
    borderLength: draw.chance(0.3) ? FrameDescriptor.FRAME_ALIGNMENT * draw.between(1, 8) : undefined,
    purges: draw.chance(0.2),
    interruption: draw.chance(0.4) ? drawInterruption(draw, fileSyncLevel) : undefined,
  };
}

function drawFault(draw: Draw, fileSyncLevel: number): ArchiveFault {
  const kinds = ['none', 'kill', 'kill', 'full', 'errors', 'crash', ...(fileSyncLevel > 0 ? ['crash', 'crash'] : [])];
  const chance = () => (draw.chance(0.5) ? draw.realMagnitude(0.01, 0.5) : 0);
  switch (draw.pick(kinds)) {
    case 'kill':
      return { kind: 'kill', ...drawMoment(draw) };
    case 'crash':
      return {
        kind: 'crash',
        // Without syncs, acknowledged data survives only if everything had just reached the device.
        unsynced: fileSyncLevel > 0 ? draw.pick(['torn', 'cut', 'lost', 'kept']) : 'kept',
        at: draw.chance(0.5) ? drawMoment(draw) : undefined,
      };
    case 'full':
      return { kind: 'full' };
    case 'errors':
      return { kind: 'errors', writeError: chance(), syncError: draw.pick([chance(), 1]), readError: chance() };
    default:
      return { kind: 'none' };
  }
}

function drawInterruption(draw: Draw, fileSyncLevel: number): Interruption {
  // An archive makes its repairs with its first changes.
  const moment = { operations: draw.between(0, 3), name: draw.pick(['sync', 'write'] as const) };
  return { ...moment, unsynced: fileSyncLevel > 0 ? draw.pick([undefined, 'torn', 'cut', 'lost']) : undefined };
}

function drawMoment(draw: Draw): Moment {
  const name = draw.pick([undefined, ...FATAL_OPERATIONS]);
  // Small numbers are more likely, because most steps of an archive have few operations.
  return { operations: draw.between(0, draw.between(0, name === undefined ? 60 : 6)), name };
}

/** Describes the scenario in words. */
export function describeArchiveScenario(scenario: ArchiveScenario): string[] {
  const { isRemote, fileSyncLevel, checksum, segmentFileLength, syncLatencyNs, rounds, chores } = scenario;
  return [
    `client ${isRemote ? 'on another machine' : 'on the archive machine'}, sync level ${fileSyncLevel}, ` +
      `checksum ${checksum ?? 'none'}, segments of ${segmentFileLength}, a sync takes ${syncLatencyNs} ns`,
    ...rounds.map((round, i) => `round ${i}: ${describeRound(round)}`),
    ...chores.map(({ chore, fault, round }) => `${chore}, with ${JSON.stringify(fault)}; then ${describeRound(round)}`),
  ];
}

function describeRound(round: ArchiveRound): string {
  const { messages, maxLength, zeros, fault, faultNs, purges, flipsBit, interruption, extends: isExtension } = round;
  const when =
    round.borderLength === undefined
      ? `after ${(faultNs / MILLISECOND_NS).toFixed(2)} ms`
      : `${round.borderLength} bytes before the end of a segment`;
  return (
    `${isExtension ? 'extends' : 'records'} ${messages} messages up to ${maxLength} bytes, ` +
    `${Math.round(zeros * 100)} % zeros; ${when} ${JSON.stringify(fault)}` +
    (flipsBit ? '; a bit flips' : '') +
    (interruption === undefined ? '' : `; while it starts again ${JSON.stringify(interruption)}`) +
    (purges ? '; purges' : '')
  );
}
