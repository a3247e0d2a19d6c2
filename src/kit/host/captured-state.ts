import { AeronError, KIB, messageOf, type Procedure } from '../../agrona/internal.ts';
import { checkEncoded, encodeInSteps, hashOf } from '../encoding/mod.ts';
import { describeTables, lengthOfTables } from '../table/mod.ts';
import type { ServiceCore } from './machine/service-core.ts';
import { type SnapshotHeader, snapshotOfCore } from './machine/snapshot.ts';

/**
 * The data besides tables that a member encodes itself while calls wait, at about 30 ms per MiB. A copy would load all tables
 * again, so large ones justify a longer pause.
 */
const MAX_OWN_LENGTH = 512 * KIB;
const MAX_OWN_SHARE = 1 / 256;
/** Packed keys and encoded timers are only copied, which costs this share of encoding. */
const COPIED_COST = 1 / 32;
/** Timers never change, so the pause only lists them. Their overhead is several times their encoded length. */
const LISTED_COST = 1 / 128;

/** The encoded state of a service, as in a snapshot. */
export interface EncodedState {
  readonly header: SnapshotHeader;
  readonly bytes: Uint8Array;
  /** The hash of the state. Members compare it. */
  readonly hash: number;
  /** The hash of what `bytes` say about tables. Their pages always come from the member itself. */
  readonly tablesHash: number;
}

/** The state of one moment, whose timers are encoded while calls continue. */
export interface CapturedState extends Pick<EncodedState, 'header' | 'hash'> {
  readonly bytes: Procedure<Uint8Array>;
}

/** Whether `captureState` causes no noticeable pause. */
export function isCheapToCapture({ state, dataLength, keys, timers }: ServiceCore): boolean {
  const tablesLength = lengthOfTables(state.tables);
  const spared = (1 - COPIED_COST) * (keys.packed.length + timers.length) + (1 - LISTED_COST) * timers.overhead;
  return dataLength - tablesLength - spared <= Math.max(MAX_OWN_LENGTH, MAX_OWN_SHARE * tablesLength);
}

/** Captures everything but the pages of tables. The bytes are those of `encodeSnapshot`. @throws as `checkedState`, also from the steps */
export function captureState(core: ServiceCore): CapturedState {
  const bytes = encodeInSteps(snapshotOfCore(core), 'timers', (part) => checkLoadable(core, part));
  return { ...describe(core), bytes };
}

/** Describes the result of `encodeSnapshot`. @throws AeronError INVALID_SNAPSHOT, which only makes the snapshot fail */
export function checkedState(core: ServiceCore, bytes: Uint8Array): EncodedState {
  checkLoadable(core, bytes);
  return { ...describe(core), bytes, tablesHash: hashOf(describeTables(core.state.tables), 0) };
}

function describe({ service, format, state }: ServiceCore): Pick<EncodedState, 'header' | 'hash'> {
  return {
    header: { format, service: service.name, serviceVersion: service.version },
    hash: hashOf(state.raw, 0) >>> 0,
  };
}

/** Checks that a snapshot can be loaded, before the cluster depends on it. */
function checkLoadable({ service }: ServiceCore, bytes: Uint8Array): void {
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
}
