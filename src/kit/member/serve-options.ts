import { MEMBER_OPTIONS, type MemberOptions } from '../../launch/internal.ts';

export interface ServeOptions extends MemberOptions {
  /**
   * The module that exports the definition: `new URL('./ledger.ts', import.meta.url)`. The member then runs in a worker
   * thread, and keeps answering while this thread is busy. Without it, the member runs on the event loop of this
   * thread, which is slower.
   */
  readonly module?: string | URL;
  /**
   * Whether a graceful stop takes a snapshot, so that the next start replays no call and can have other handlers. true by default.
   * If only some members stop while commands keep arriving, they take one only to avoid a long replay.
   */
  readonly snapshotOnStop?: boolean;
  /**
   * The value from an ANSWERS_CHANGED error, such as '8352-1f0c22ab'; by default AERON_ACCEPT_CHANGED_REPLAY. The member then starts
   * although its replay gives other results than clients were told. The value names one difference, so it accepts no later change.
   */
  readonly acceptChangedReplay?: string;
  /** The functions that perform the effects of the service, in this thread. Without them, start a worker with `runEffects`. */
  readonly effects?: object;
}

export const OPTIONS: Readonly<Record<keyof ServeOptions, true>> = {
  ...MEMBER_OPTIONS,
  module: true,
  snapshotOnStop: true,
  acceptChangedReplay: true,
  effects: true,
};
