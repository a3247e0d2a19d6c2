import { MILLISECOND_NS, messageOf } from '../../../agrona/internal.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { LogEntry } from '../machine/handler-context.ts';
import type { HostParts } from '../parts.ts';
import { Evidence, originOf } from './evidence.ts';
import { copyDiffers, fatal, type Verifier } from './verifier.ts';

/** How often and how long a copy waits for the record of an entry that the member is still applying. */
const ATTEMPTS = 1000;
const RETRY_NS = 10 * MILLISECOND_NS;

/** Terminates a copy at the first entry for which it cannot show the same hash as the journal of its member. */
export class CopyVerifier implements Verifier {
  readonly #p: HostParts;
  readonly #evidence: Evidence;

  constructor(parts: HostParts) {
    this.#p = parts;
    this.#evidence = new Evidence(parts.cluster);
  }

  onOrigin(entry: LogEntry, state: unknown): void {
    const origin = originOf(entry, state);
    let changed: readonly [path: string, hash: number] | undefined;
    try {
      changed = this.#evidence.changedField(origin);
    } catch (error) {
      this.#fail(`its initial state cannot be compared: ${messageOf(error)}`);
    }
    if (changed !== undefined) {
      this.#fail(`state() or a migration gives ${changed[0]} another value than on the member`);
    }
  }

  afterEntry({ position, nowMs }: LogEntry, hash: number): void {
    const { journal } = this.#evidence;
    let recorded = journal.read(position, nowMs);
    for (let attempt = 0; recorded === 'end' && attempt < ATTEMPTS; attempt++) {
      unguarded(() => this.#p.cluster.aeron.context.platform.park(RETRY_NS));
      recorded = journal.read(position, nowMs);
    }
    if (recorded !== hash) {
      const how = typeof recorded === 'number' ? 'other results or changes than' : 'no digest';
      this.#fail(`the entry at log position ${position} has ${how} on the member`);
    }
  }

  #fail(how: string): never {
    throw fatal(copyDiffers(this.#p.program.name, how));
  }
}
