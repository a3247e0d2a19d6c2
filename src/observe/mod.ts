/**
 * # observe
 *
 * Monitoring of the media drivers, archives and cluster members on a machine, for the tools, the metrics and the web
 * console. It works with the components of this project and of upstream.
 *
 *     cnc.dat, loss-report.dat                  -> DriverView    \
 *     archive-mark.dat, archive.catalog, *.rec  -> ArchiveView    > Observation
 *     cluster-mark*.dat, recording.log,         -> MemberView    /
 *       service-*.json
 *
 * All data is read from files. This has no overhead for the components, and also works after they have died. Files are
 * read instead of mapped, because the truncation of a mapped file would crash the observer.
 *
 *     const observer = new Observer(nativePlatform());
 *     const { drivers, archives, members, problems } = observer.observe();
 *
 * `renderMetrics` formats an observation for Prometheus. `METRICS` is the table of all metrics.
 *
 * `diagnose` applies the one table of rules, for `aeron doctor`, `aeron explain` and the console. It can also use event logs:
 *
 *     readMaterial(directories, logs) -> Facts (what is known of each member) -> explain/rules.ts -> findings
 */

export type { HandlerReport, ServiceReport } from '../cluster/protocol/mod.ts';
export { BACKUP_METRICS, renderBackupMetrics } from './backup-metrics.ts';
export { diagnose } from './explain/diagnose.ts';
export type { Evidence } from './explain/event-log.ts';
export { type Explanation, explain } from './explain/explain.ts';
export { isApplyingCalls } from './explain/load-rules.ts';
export { type Material, readMaterial } from './explain/material.ts';
export type { Metric, MetricGroup, Sample } from './metric-group.ts';
export { METRICS } from './metrics.ts';
export type * from './observation.ts';
export { Observer, type ObserverOptions } from './observer.ts';
export { renderMetrics, sampleName } from './open-metrics.ts';
