import { AtomicCounter, CountersReader, ErrorLogReader, NULL_VALUE } from '../../agrona/internal.ts';
import { AeronCounters, CncFile } from '../../protocol/internal.ts';
import type { ClusterMarkFile } from '../files/mod.ts';
import {
  ClusterControlToggle,
  ConsensusModuleState,
  consensusModuleStateName,
  findClusterCounter,
  findUnconfirmedStop,
  NodeControlToggle,
} from '../protocol/mod.ts';
import { queryMembers } from './members.ts';
import { FAILURE, poll, SUCCESS, type ToolContext, withMarkFile } from './tool-context.ts';

/** The exit code when the member has accepted the request, but could not carry it out. */
const NOT_DONE = 1;

interface Toggle {
  readonly name: string;
  /** The type of the counter to set. */
  readonly typeId: number;
  /** The values of the counter, by name. */
  readonly codes: Readonly<Record<string, number>>;
  readonly isLeaderRequired: boolean;
  readonly expectedState: ConsensusModuleState;
  /** The time to wait until the member has carried out the request. */
  readonly completionTimeoutMs: number;
  /** The state that shows success. Without it, the member resets the counter when it has finished. */
  readonly finalState?: ConsensusModuleState;
  /** Whether the request succeeds only if the member has stored another snapshot. */
  readonly takesSnapshot?: boolean;
}

/** A copy of a service that takes its first snapshot reads the whole log before. */
const SNAPSHOT_TIMEOUT_MS = 300_000;
/** A member whose process is not visible counts as crashed when its mark file is older than this. */
const SILENCE_MS = 30_000;

/** The leader closes last, after the followers have acknowledged the termination or timed out. */
const COMPLETIONS = {
  SNAPSHOT: { completionTimeoutMs: SNAPSHOT_TIMEOUT_MS, takesSnapshot: true },
  STANDBY_SNAPSHOT: { completionTimeoutMs: SNAPSHOT_TIMEOUT_MS },
  SUSPEND: { completionTimeoutMs: 30_000, finalState: ConsensusModuleState.SUSPENDED },
  RESUME: { completionTimeoutMs: 1_000 },
  SHUTDOWN: { completionTimeoutMs: SNAPSHOT_TIMEOUT_MS, finalState: ConsensusModuleState.CLOSED, takesSnapshot: true },
  ABORT: { completionTimeoutMs: SNAPSHOT_TIMEOUT_MS, finalState: ConsensusModuleState.CLOSED },
} as const;

/** Sends the request of a toggle to the leader, and waits until it has been carried out. */
export function applyClusterToggle(context: ToolContext, name: keyof typeof COMPLETIONS): number {
  return apply(context, {
    name,
    typeId: AeronCounters.CLUSTER_CONTROL_TOGGLE_TYPE_ID,
    codes: ClusterControlToggle,
    isLeaderRequired: true,
    expectedState: name === 'RESUME' ? ConsensusModuleState.SUSPENDED : ConsensusModuleState.ACTIVE,
    ...COMPLETIONS[name],
  });
}

/** Asks the member to check that its archive has the recordings of its recording log. */
export function validateRecordingLog(context: ToolContext): number {
  return apply(context, {
    name: 'VALIDATE_RECORDING_LOG',
    typeId: AeronCounters.NODE_CONTROL_TOGGLE_TYPE_ID,
    codes: NodeControlToggle,
    isLeaderRequired: false,
    expectedState: ConsensusModuleState.ACTIVE,
    completionTimeoutMs: 30_000,
  });
}

function apply(context: ToolContext, toggle: Toggle): number {
  return withMarkFile(context, (markFile) => {
    const header = markFile.header();
    const membership = queryMembers(context, header);
    if (membership === undefined) {
      context.out('Timed out querying cluster.');
      return FAILURE;
    }
    const { memberId, leaderMemberId } = membership;
    const say = (text: string) => context.out(`Member [${memberId}]: ${text}`);
    if (toggle.isLeaderRequired && leaderMemberId !== memberId) {
      say(`Current node is not the leader (leaderMemberId = ${leaderMemberId}), unable to ${toggle.name}`);
      return FAILURE;
    }
    const cncFile = CncFile.tryMap(context.platform, header.aeronDirectory);
    if (typeof cncFile === 'string') {
      const path = CncFile.pathIn(header.aeronDirectory);
      say(`Unable to locate media driver. C\`n\`C file [${path}] does not exist.`);
      return FAILURE;
    }
    try {
      return applyIn(context, cncFile, markFile, toggle, say);
    } finally {
      cncFile.close();
    }
  });
}

function applyIn(
  context: ToolContext,
  cncFile: CncFile,
  markFile: ClusterMarkFile,
  toggle: Toggle,
  say: (text: string) => void,
): number {
  const { clusterId, pid } = markFile.header();
  const counters = new CountersReader(cncFile.countersMetaDataBuffer, cncFile.countersValuesBuffer);
  const stateId = findClusterCounter(counters, AeronCounters.CLUSTER_CONSENSUS_MODULE_STATE_TYPE_ID, clusterId);
  if (stateId === undefined) {
    say('Unable to resolve state of consensus module.');
    return FAILURE;
  }
  if (toggle.isLeaderRequired) {
    awaitSnapshot(context, counters, clusterId);
  }
  const state = counters.getCounterValue(stateId) as ConsensusModuleState;
  if (state !== toggle.expectedState) {
    say(
      `Unable to ${toggle.name} as the state of the consensus module is ${consensusModuleStateName(state)}, but needs ` +
        `to be ${consensusModuleStateName(toggle.expectedState)}`,
    );
    return FAILURE;
  }
  const counterId = findClusterCounter(counters, toggle.typeId, clusterId);
  if (counterId === undefined) {
    say('Failed to find control toggle');
    return FAILURE;
  }
  const counter = new AtomicCounter(cncFile.countersValuesBuffer, counterId);
  // The values of counters stay readable after the member has closed them.
  const countId = findClusterCounter(counters, AeronCounters.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID, clusterId);
  const snapshotCount = () => (countId === undefined ? 0 : counters.getCounterValue(countId));
  const beginMs = context.platform.clock.epochTimeMs();
  const countBefore = snapshotCount();
  if (!set(counter, toggle)) {
    say(`Failed to apply ${toggle.name}, current toggle value = ${Object.keys(toggle.codes)[counter.get()]}`);
    return FAILURE;
  }
  const { clock, processes } = context.platform;
  const timeoutMs = Math.max(toggle.completionTimeoutMs, context.timeoutMs);
  const outcome = poll(context, undefined, clock.epochTimeMs() + timeoutMs, () => {
    const isReset = counter.get() !== toggle.codes[toggle.name];
    const activityMs = markFile.activityTimestampVolatile();
    const current = activityMs === NULL_VALUE ? ConsensusModuleState.CLOSED : counters.getCounterValue(stateId);
    if (toggle.finalState === undefined ? isReset : current === toggle.finalState) {
      return 'finished';
    }
    const hasCrashed = clock.epochTimeMs() - activityMs > SILENCE_MS && !processes.isAlive(pid);
    const isCancelled = current === ConsensusModuleState.CLOSED || (isReset && current === toggle.expectedState);
    return hasCrashed || isCancelled ? 'interrupted' : undefined;
  });
  if (outcome === undefined) {
    say(`Timed out after ${timeoutMs}ms waiting for ${toggle.name} to complete.`);
    return FAILURE;
  }
  const advice = `see why: aeron cluster-tool ${context.clusterDir} errors`;
  if (outcome === 'interrupted') {
    say(`${toggle.name} was interrupted, because the member exited or lost the leadership; ${advice}`);
    return NOT_DONE;
  }
  if (toggle.takesSnapshot && snapshotCount() === countBefore) {
    const result = toggle.finalState === undefined ? 'continues without it' : 'has stopped without a snapshot';
    say(`${toggle.name} failed, and the cluster ${result}; ${advice}`);
    return NOT_DONE;
  }
  let absent: string | undefined;
  ErrorLogReader.read(
    markFile.errorBuffer,
    (_count, _firstMs, _lastMs, entry) => {
      absent ??= findUnconfirmedStop(entry);
    },
    beginMs,
  );
  say(`${toggle.name} applied successfully${absent === undefined ? '' : `; ${absent}`}`);
  return SUCCESS;
}

/** Waits for the end of a snapshot that the members take by themselves, or that somebody else has asked for. */
function awaitSnapshot(context: ToolContext, counters: CountersReader, clusterId: number): void {
  const toggleId = findClusterCounter(counters, AeronCounters.CLUSTER_CONTROL_TOGGLE_TYPE_ID, clusterId);
  const deadlineMs = context.platform.clock.epochTimeMs() + SNAPSHOT_TIMEOUT_MS;
  poll(context, undefined, deadlineMs, () =>
    toggleId !== undefined && counters.getCounterValue(toggleId) === ClusterControlToggle.SNAPSHOT ? undefined : true,
  );
}

/** Sets the counter. Returns false when the member is busy with another request, unless RESUME follows SUSPEND. */
function set(counter: AtomicCounter, { name, codes }: Toggle): boolean {
  const { NEUTRAL, SUSPEND } = ClusterControlToggle;
  const expected = name === 'RESUME' && counter.get() === SUSPEND ? SUSPEND : NEUTRAL;
  return counter.compareAndSet(expected, codes[name]!);
}
