import type { MemberDirectory } from './member-directory.ts';

const DAY_MS = 86_400_000;
const MAX_POINTS = 20;

/** The moment before a service has converted its state. The file `undo-points` has a line of these two numbers for each. */
export interface UndoPoint {
  readonly position: number;
  /** Cluster time. */
  readonly timeMs: number;
}

/** Oldest first. Invalid lines are left out. */
export function readUndoPoints(directory: MemberDirectory): UndoPoint[] {
  return parseUndoPoints(directory.read('undo-points') ?? '');
}

export function parseUndoPoints(text: string): UndoPoint[] {
  return Array.from(text.matchAll(/^(\d{1,15}) (\d{1,15})$/gm), ([, position, timeMs]) => ({
    position: Number(position),
    timeMs: Number(timeMs),
  }));
}

export function formatUndoPoints(points: readonly UndoPoint[]): string | undefined {
  return points.map(({ position, timeMs }) => `${position} ${timeMs}\n`).join('') || undefined;
}

/** Does nothing for a point that a replay passes again. */
export function addUndoPoint(directory: MemberDirectory, point: UndoPoint): void {
  const points = readUndoPoints(directory);
  if (points.every(({ position }) => position < point.position)) {
    directory.replace('undo-points', formatUndoPoints([...points, point].slice(-MAX_POINTS)));
  }
}

/** How long a member keeps a point. With a retention, that is one interval between snapshots, so purging is never overdue. */
export function undoWindowMs(retentionSeconds: number): number {
  return Math.min(DAY_MS, (1000 * retentionSeconds) / 4 || DAY_MS);
}

export function keptUndoPoints(
  member: { readonly directory: MemberDirectory; readonly retentionSeconds: number },
  nowMs: number,
): UndoPoint[] {
  return readUndoPoints(member.directory).filter(
    ({ timeMs }) => nowMs < timeMs + undoWindowMs(member.retentionSeconds),
  );
}
