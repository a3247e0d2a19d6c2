import { REASON_LABEL, UNHEALTHY_TYPE_ID } from '../cluster/protocol/mod.ts';
import { AeronCounters, StreamCounter } from '../protocol/internal.ts';
import type { DriverCounters } from './driver-counters.ts';
import type { CounterView, SessionView } from './observation.ts';

/** Offsets in the keys of cluster counters. */
const CLUSTER_ID_OFFSET = 0;
const SERVICE_ID_OFFSET = 4;
const SESSION_ID_OFFSET = 4;
/** Offsets in the keys of recording positions. */
const RECORDING_ID_OFFSET = 0;
const RECORDED_SESSION_ID_OFFSET = 8;

const SESSION_LABEL = /^cluster-session: (.*) - clusterId=-?\d+$/s;

/** The counters of one cluster's members on a driver; the last known ones if the driver can no longer be read. */
export class ClusterCounters {
  readonly #counters: DriverCounters | undefined;
  readonly #clusterId: number;

  constructor(counters: DriverCounters | undefined, clusterId: number) {
    this.#counters = counters;
    this.#clusterId = clusterId;
  }

  valueOf(typeId: number): number | undefined {
    return this.#ofType(typeId)[0]?.value;
  }

  /** Returns the version of the component that owns a counter of this type. */
  versionOf(typeId: number): string | undefined {
    const [counter] = this.#ofType(typeId);
    return counter === undefined ? undefined : this.#counters?.versionOfOwner(counter);
  }

  /** Returns why the member is unhealthy; undefined if it is not. */
  unhealthyReason(): string | undefined {
    const label = this.#ofType(UNHEALTHY_TYPE_ID)[0]?.label;
    return label?.slice(label.indexOf(REASON_LABEL) + REASON_LABEL.length);
  }

  sessions(): SessionView[] {
    return this.#ofType(AeronCounters.CLUSTER_SESSION_TYPE_ID).map((counter) => ({
      sessionId: this.#counters!.keyInt64(counter, SESSION_ID_OFFSET),
      label: SESSION_LABEL.exec(counter.label)?.[1] ?? counter.label,
    }));
  }

  /** Returns the position counter of the recording of the log. */
  findLogRecording(recordingId: number | undefined): CounterView | undefined {
    return this.#counters
      ?.ofType(AeronCounters.ARCHIVE_RECORDING_POSITION_TYPE_ID)
      .find((counter) => this.#counters!.keyInt64(counter, RECORDING_ID_OFFSET) === String(recordingId));
  }

  /** Returns the counters of a type that belong to a service. */
  ofService(typeId: number, serviceId: number): readonly CounterView[] {
    return this.#ofType(typeId).filter((counter) => this.#counters!.keyInt32(counter, SERVICE_ID_OFFSET) === serviceId);
  }

  /** Returns the position up to which a service has read the log. */
  servicePosition(serviceId: number, logRecording: CounterView | undefined): number | undefined {
    const counters = this.#counters;
    const [errorCounter] = this.ofService(AeronCounters.CLUSTER_CLUSTERED_SERVICE_ERROR_COUNT_TYPE_ID, serviceId);
    if (counters === undefined || errorCounter === undefined || logRecording === undefined) {
      return undefined;
    }
    const clientId = counters.ownerId(errorCounter);
    const sessionId = counters.keyInt32(logRecording, RECORDED_SESSION_ID_OFFSET);
    return counters
      .ofType(AeronCounters.DRIVER_SUBSCRIBER_POSITION_TYPE_ID)
      .find(
        (counter) =>
          counters.ownerId(counter) === clientId &&
          counters.keyInt32(counter, StreamCounter.SESSION_ID_OFFSET) === sessionId,
      )?.value;
  }

  #ofType(typeId: number): readonly CounterView[] {
    const counters = this.#counters;
    return (
      counters?.ofType(typeId).filter((counter) => counters.keyInt32(counter, CLUSTER_ID_OFFSET) === this.#clusterId) ??
      []
    );
  }
}
