import { AeronError, type Procedure } from '../../../agrona/internal.ts';
import { type LagNote, type RecordingLog, readLagNote, readRepairNote } from '../../files/mod.ts';
import type { Admission } from '../peers/admission.ts';
import { type DamageParts, findDamage } from './find-damage.ts';
import type { StartFacts } from './plan.ts';

/** The facts, with the details that a copy and the messages need. */
export interface ReadFacts extends StartFacts {
  readonly damageError: Error | undefined;
  /** Names the member that has told this one to copy. */
  readonly lagNote: LagNote | undefined;
  /** The log position at or after which it needs a snapshot; 0 for any. */
  readonly snapshotPosition: number;
}

/** Reads the markers of a member, and all data that its start needs. */
export function* readFacts(
  parts: DamageParts & { readonly admission: Admission; readonly recordingLog: RecordingLog },
): Procedure<ReadFacts> {
  const { admission, context, planner, recordingLog, roster } = parts;
  const { directory, joinsCluster } = context;
  const isEmpty = recordingLog.entries.length === 0;
  const damageError = isEmpty ? undefined : yield* findDamage(parts);
  const note = damageError === undefined ? readLagNote(directory) : undefined;
  const isBehind = note !== undefined && note.followerLogPosition === (yield* planner.refresh()).appendedLogPosition;
  return {
    voterCount: roster.voters.length,
    isAlone: roster.isAlone,
    isEmpty,
    joinsCluster,
    isCopying: admission.right.isCopying,
    repairNote: readRepairNote(directory),
    damage: damageError && (AeronError.hasCode(damageError, 'INVALID_SNAPSHOT') ? 'snapshot' : 'log'),
    damageError,
    needsSnapshot: directory.has('needs-snapshot'),
    snapshotPosition: Number(directory.read('needs-snapshot')) || 0,
    isBehind,
    lagNote: isBehind ? note : undefined,
  };
}
