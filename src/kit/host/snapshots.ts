import { AeronError, AtomicCounter, block, messageOf } from '../../agrona/internal.ts';
import type { ExclusivePublication } from '../../client/internal.ts';
import { ClusterControlToggle, findClusterCounter } from '../../cluster/protocol/mod.ts';
import { type CopiedState, continueDuringSnapshots } from '../../cluster/service/mod.ts';
import { AeronCounters } from '../../protocol/internal.ts';
import { checkEncoded, hashOf } from '../encoding/mod.ts';
import { copiedState, type EncodedState } from './copied-state.ts';
import type { Checks } from './divergence/checks.ts';
import type { ServiceCore } from './machine/service-core.ts';
import { writeSnapshot } from './machine/snapshot-stream.ts';
import type { HostParts } from './parts.ts';

/** Takes the snapshots of a member, or lets a copy take them. */
export class Snapshots {
  /** Whether a start from the last snapshot would still need older code. */
  isDue = false;
  readonly #p: HostParts;
  readonly #checks: Checks;
  readonly #encode: () => EncodedState;
  /** False while a copy is at work, and after one has failed. */
  #canCopy = true;

  constructor(parts: HostParts, checks: Checks, encode: () => EncodedState) {
    this.#p = parts;
    this.#checks = checks;
    this.#encode = encode;
    continueDuringSnapshots(parts.cluster, () => this.#copy());
  }

  /** Asks the consensus module of this member for a snapshot, as `cluster-tool` does. Returns false unless it leads and is free. */
  request(): boolean {
    const { aeron, context } = this.#p.cluster;
    const { countersReader } = aeron;
    const id = findClusterCounter(countersReader, AeronCounters.CLUSTER_CONTROL_TOGGLE_TYPE_ID, context.clusterId);
    const { NEUTRAL, SNAPSHOT } = ClusterControlToggle;
    return id !== undefined && new AtomicCounter(countersReader.valuesBuffer, id).compareAndSet(NEUTRAL, SNAPSHOT);
  }

  take(publication: ExclusivePublication): void {
    const { logPosition, idleStrategy } = this.#p.cluster;
    this.#checkAgreement();
    const state = this.#encode();
    this.#onTaken(logPosition, state);
    block(writeSnapshot(state.header, state.bytes, publication), idleStrategy);
  }

  /** Returns undefined if the member has to take the snapshot itself. */
  #copy(): CopiedState | undefined {
    const { cluster, thread } = this.#p;
    const { logPosition } = cluster;
    if (!this.#canCopy || !thread?.hasRoomForCopy) {
      return undefined;
    }
    this.#checkAgreement();
    this.#canCopy = false;
    return copiedState(thread.openCopy(true), logPosition, (state) => {
      this.#canCopy = true;
      this.#onTaken(logPosition, state);
    });
  }

  #onTaken(position: number, { header, hash }: EncodedState): void {
    this.isDue &&= header.serviceVersion !== this.#p.upgrade.core.service.version;
    this.#checks.onSnapshot(position, hash);
  }

  /** @throws AeronError MEMBERS_DIFFER, OTHER_VERSION when the state of this member may be wrong */
  #checkAgreement(): void {
    const other = this.#p.upgrade.follow();
    const { name, version } = this.#p.upgrade.core.service;
    const refusal = `service '${name}' takes no snapshot, because`;
    if (other !== undefined) {
      throw new AeronError(
        'OTHER_VERSION',
        `${refusal} this member has version ${version}, and the log version ${other}`,
      );
    }
    if (this.#checks.watch?.isInDoubt) {
      throw new AeronError(
        'MEMBERS_DIFFER',
        `${refusal} its state differs from that of other members: see the error log`,
      );
    }
  }
}

/** Checks that a snapshot can be loaded, before the cluster depends on it. An error thrown here only makes the snapshot fail. */
export function checkedState({ service, format, state }: ServiceCore, bytes: Uint8Array): EncodedState {
  try {
    checkEncoded(bytes);
  } catch (cause) {
    throw new AeronError(
      'INVALID_SNAPSHOT',
      `service '${service.name}' takes no snapshot, because it could not be loaded again; the previous one remains valid. Please report this, ` +
        `with the output of \`aeron verify-determinism\`: ${messageOf(cause)}`,
      { cause },
    );
  }
  const header = { format, service: service.name, serviceVersion: service.version };
  return { header, bytes, hash: hashOf(state.raw, 0) >>> 0 };
}
