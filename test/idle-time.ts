/**
 * The `idleNs` of simulated clusters in tests. Most of their time passes in waits for timeouts, in which real members sleep longer
 * than this. The seeded simulations have their own.
 */
export const IDLE_NS = 5_000_000;
