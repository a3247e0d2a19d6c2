import type { LightCallOptions } from '../definition/mod.ts';
import type { Call, Patience } from './calls.ts';
import type { CallKind } from './query-order.ts';

/*
 * The objects that live as long as a call. They are instances of classes, because V8 watches literals: if most objects of one
 * survive a garbage collection, as in a burst or a failover, it allocates all later ones in the old generation. Each would then
 * keep its result alive until the next major collection.
 */

export class ProgramCall implements Call {
  readonly name: string;
  readonly bytes: Uint8Array;
  readonly isQuery: boolean;
  readonly orderAs: CallKind | undefined;
  readonly isShared: boolean;
  readonly isIndependent: boolean;
  readonly acceptsJson: boolean;
  resolve: Call['resolve'];
  reject: Call['reject'];
  patience: Patience | undefined = undefined;
  onRemark: Call['onRemark'] = undefined;
  nextCommand: number | undefined = undefined;
  awaitedIn: number | undefined = undefined;
  queue: object | undefined = undefined;
  previous: this | undefined = undefined;
  next: this | undefined = undefined;

  constructor(
    name: string,
    bytes: Uint8Array,
    isQuery: boolean,
    orderAs: CallKind | undefined,
    options: LightCallOptions | undefined,
    resolve: Call['resolve'],
    reject: Call['reject'],
  ) {
    this.name = name;
    this.bytes = bytes;
    this.isQuery = isQuery;
    this.orderAs = orderAs;
    this.isShared = options?.isUnordered === true;
    this.isIndependent = options?.isIndependent === true;
    this.acceptsJson = options?.acceptsJson === true;
    this.resolve = resolve;
    this.reject = reject;
  }
}

export class CallPatience implements Patience {
  readonly madeNs: number;
  readonly deadlineNs: number;
  readonly isOpaque: boolean;
  sentNs: number | undefined = undefined;
  hasEnded: boolean = false;

  constructor(madeNs: number, deadlineNs: number, isOpaque: boolean) {
    this.madeNs = madeNs;
    this.deadlineNs = deadlineNs;
    this.isOpaque = isOpaque;
  }
}
