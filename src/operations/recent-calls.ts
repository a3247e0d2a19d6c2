import { rm } from 'node:fs/promises';
import { AeronError } from '../agrona/internal.ts';
import { keepRelease, type Release } from '../kit/code/release/mod.ts';
import { prepareWhatIf, type WhatIf } from '../kit/history/mod.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import type { ClusterCopy } from './backup/mod.ts';
import type { AdminOptions } from './connection.ts';
import { copyForReading } from './reading-copy.ts';

/** The length of the log that counts as recent: some 100,000 calls. */
const RECENT_LENGTH = 16 * 1024 ** 2;
const MAX_LISTED_CALLS = 10;
const REVIEW_MS = 20_000;
const PROGRESS_INTERVAL_MS = 3000;
/** Ends a handler that never returns. */
const COMPARE_TIMEOUT_MS = 300_000;

/** The comparison of a deploy. Its copy of the cluster and its process start at once, so that they can overlap the trial. */
export class RecentCalls implements AsyncDisposable {
  readonly #directory: string;
  readonly #report: (text: string) => void;
  readonly #ended = new AbortController();
  readonly #signal: AbortSignal;
  readonly #copying: Promise<ClusterCopy>;
  #deleting: Promise<void> | undefined;
  readonly #replayer: ReturnType<typeof prepareWhatIf>;

  /** @param directory an empty one, which the caller deletes after the disposal */
  constructor(admin: AdminOptions, directory: string, report: (text: string) => void) {
    this.#directory = directory;
    this.#report = report;
    this.#signal = AbortSignal.any([this.#ended.signal, ...(admin.signal ? [admin.signal] : [])]);
    this.#replayer = prepareWhatIf();
    this.#copying = copyForReading({ ...admin, signal: this.#signal }, directory, undefined, report);
    this.#copying.catch(() => {}); // `compare` reports it, unless the trial fails first.
  }

  /**
   * Replays them with the cluster's code and with a release, and then deletes the copy.
   * @param activeSince calls before this position are left out, because the active code may answer them differently too
   * @param module the cluster's code, if it does not store that
   */
  async compare(release: Release, activeSince: number, module: string | undefined): Promise<WhatIf> {
    const directory = this.#directory;
    const { log, startPosition } = await this.#copying;
    const other = keepRelease(release, directory, nativePlatform().files);
    const from = { position: 1 + Math.max(activeSince, startPosition, log.position - RECENT_LENGTH) };
    const timeout = AbortSignal.timeout(COMPARE_TIMEOUT_MS);
    const signal = AbortSignal.any([this.#signal, timeout]);
    let reportedMs = performance.now();
    const onProgress = ({ done, total }: { readonly done: number; readonly total: number }): void => {
      if (done < total && performance.now() - reportedMs >= PROGRESS_INTERVAL_MS) {
        reportedMs = performance.now();
        this.#report(`Replayed ${Math.floor((100 * done) / total)}%.`);
      }
    };
    const options = { other, from, reviewMs: REVIEW_MS, onProgress, limit: MAX_LISTED_CALLS, signal };
    try {
      return await this.#replayer.run({ directory, module }, options);
    } catch (error) {
      const message = `replaying recent calls took more than ${COMPARE_TIMEOUT_MS / 1000} s; look for an endless loop, or use --no-compare`;
      throw timeout.aborted ? new AeronError('DEPLOY_REFUSED', message) : error;
    } finally {
      this.#deleting = rm(directory, { recursive: true, force: true }).catch(() => {}); // The caller tries again.
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ended.abort();
    await Promise.allSettled([this.#copying, this.#replayer.close(), this.#deleting]);
  }
}
