import { AeronError } from '../../../agrona/internal.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { AnyService } from '../../definition/mod.ts';
import { initialStateOf } from '../machine/handlers.ts';
import { type Deploy, nameOfRelease } from '../machine/releases.ts';
import { ServiceCore } from '../machine/service-core.ts';
import { migratedCore } from '../machine/snapshot.ts';
import type { ReleaseSource } from './release-source.ts';
import { withoutUnusedFields } from './state-shape.ts';

/** A release that has passed its trial must load on a busy machine too. */
const LOAD_MS = 120_000;

/** Loads the releases that the log names, and moves the state to them. */
export class ReleaseCode {
  readonly source: ReleaseSource | undefined;
  readonly #directory: string;
  readonly #report: (error: AeronError) => void;

  constructor(source: ReleaseSource | undefined, directory: string, report: (error: AeronError) => void) {
    this.source = source;
    this.#directory = directory;
    this.#report = report;
  }

  get trustsLog(): boolean {
    return unguarded(() => this.source?.trustsLog(this.#directory) === true);
  }

  keepProgram(): void {
    try {
      unguarded(() => this.source?.keepProgram(this.#directory));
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
    return unguarded(() => source.load(hash, fromLog, this.#directory, timeoutMs));
  }

  /** Returns the release of a deploy, with a migrated copy of the state. */
  migrate(core: ServiceCore, deploy: Deploy, timeoutMs?: number): ServiceCore {
    const next = this.load(deploy.hash, core.releases.bytesOf(deploy), timeoutMs);
    if (deploy.isFirst) {
      return new ServiceCore(next, initialStateOf(next), this.#report, core.format);
    }
    return migratedCore(core, next, this.#report, (state) =>
      deploy.dropUnusedFields ? withoutUnusedFields(core.service, next, state) : state,
    );
  }
}
