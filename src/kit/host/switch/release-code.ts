import { AeronError } from '../../../agrona/internal.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { AnyService } from '../../definition/mod.ts';
import type { LogRules } from '../../encoding/mod.ts';
import { initialStateOf } from '../machine/handlers.ts';
import { type Deploy, nameOfRelease } from '../machine/releases.ts';
import { ServiceCore } from '../machine/service-core.ts';
import { migratedCore, sharingCore } from '../machine/snapshot.ts';
import type { TableWork } from '../machine/table-changes.ts';
import { hasStateStep } from '../machine/table-conversions.ts';
import type { ReleaseSource } from './release-source.ts';
import { withoutUnusedFields } from './state-shape.ts';

/** A release that has passed its trial must load on a busy machine too. */
const LOAD_MS = 120_000;

/** Loads the releases that the log names, and moves the state to them. */
export class ReleaseCode {
  readonly source: ReleaseSource | undefined;
  readonly directory: string;
  readonly #report: (error: AeronError) => void;

  constructor(source: ReleaseSource | undefined, directory: string, report: (error: AeronError) => void) {
    this.source = source;
    this.directory = directory;
    this.#report = report;
  }

  get trustsLog(): boolean {
    return unguarded(() => this.source?.trustsLog(this.directory) === true);
  }

  keepProgram(): void {
    try {
      unguarded(() => this.source?.keepProgram(this.directory));
    } catch (error) {
      this.#report(error as AeronError); // The switch must not depend on this disk.
    }
  }

  /** @throws as `ReleaseSource.load` */
  load(hash: string, fromLog: Uint8Array | undefined, timeoutMs = LOAD_MS): AnyService {
    const { source } = this;
    if (source === undefined) {
      throw new AeronError('MISSING_RELEASE', `${nameOfRelease(hash)} cannot be loaded; start the member with serve()`);
    }
    return unguarded(() => source.load(hash, fromLog, this.directory, timeoutMs));
  }

  /** Returns the release of a deploy, with a migrated copy of the state, or with the state itself if `sharesState`. */
  migrate(core: ServiceCore, deploy: Deploy, work: TableWork, rules: LogRules, timeoutMs?: number): ServiceCore {
    const next = this.load(deploy.hash, core.releases.bytesOf(deploy), timeoutMs);
    if (deploy.isFirst) {
      return new ServiceCore(next, initialStateOf(next), this.#report, core.format);
    }
    const keep = (state: unknown): unknown =>
      deploy.dropUnusedFields ? withoutUnusedFields(core.service, next, state) : state;
    return sharesState(core, next, deploy)
      ? sharingCore(core, next, this.#report, keep(core.state.raw), work, rules)
      : migratedCore(core, next, this.#report, keep, work, rules);
  }
}

/** Whether the next code takes over the state as it is, apart from the rows of tables. */
export function sharesState(core: ServiceCore, next: AnyService, deploy: Deploy | undefined): boolean {
  return core.rules.sharedState && deploy?.isFirst === false && !hasStateStep(core.service, next);
}
