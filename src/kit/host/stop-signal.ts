/** One word with a `StopPhase`, shared by the service and the thread that stops its member. */
export type StopSignal = Int32Array;
export const StopPhase = { RUNNING: 0, REQUESTED: 1, SNAPSHOT_BEGUN: 2, READY: 3 } as const;
