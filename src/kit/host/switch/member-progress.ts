import type { Digest } from '../machine/digest.ts';
import type { DeployFailure } from '../machine/releases.ts';

/** The field `conversion` of a digest. `BEGUN` is followed by one value for each percent. 0 says nothing. */
export const ConversionState = { BEGUN: 1, READY: 101, FAILED: 255 } as const;

/** A member that is silent for so long may be down. If it is not, it converts the rest at the switch. */
const SILENCE_MS = 10_000;

/** On the leader: how far the other members have converted the tables of a deploy. */
export class MemberProgress {
  readonly #position: number;
  readonly #sinceMs: number;
  readonly #heard = new Map<number, { readonly state: number; readonly timeMs: number }>();

  /** @param position of the entry that has told them to begin */
  constructor(position: number, nowMs: number) {
    this.#position = position;
    this.#sinceMs = nowMs;
  }

  get failure(): DeployFailure | undefined {
    const [id] = [...this.#heard].find(([, { state }]) => state === ConversionState.FAILED) ?? [];
    const message = `member ${id} could not convert the tables, probably for lack of memory; its log says why`;
    return id === undefined ? undefined : { code: 'UPGRADE_FAILED', message };
  }

  hear({ memberId, position, conversion = 0 }: Digest, nowMs: number): void {
    if (position > this.#position) {
      this.#heard.set(memberId, { state: conversion, timeMs: nowMs });
    }
  }

  /** Describes the members to wait for, as in "member 1 (40 %)". */
  awaited(memberIds: readonly number[], nowMs: number): string[] {
    return memberIds.flatMap((id) => {
      const { state = ConversionState.BEGUN, timeMs = this.#sinceMs } = this.#heard.get(id) ?? {};
      const isAwaited = state > 0 && state < ConversionState.READY && nowMs - timeMs < SILENCE_MS;
      return isAwaited ? [`member ${id} (${state - ConversionState.BEGUN} %)`] : [];
    });
  }
}
