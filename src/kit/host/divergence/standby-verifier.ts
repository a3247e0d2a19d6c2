import { AeronError } from '../../../agrona/internal.ts';
import type { Digest } from '../machine/digest.ts';
import type { HostParts } from '../parts.ts';
import { contradicts, type Verifier, type Window } from './verifier.ts';

/** Compares the service of a standby with the leader's digests in the log. After a difference, the standby still keeps the log. */
export class StandbyVerifier implements Verifier {
  objection: AeronError | undefined;
  /** The position of the last digest that was equal. */
  provenAt = 0;
  readonly #p: HostParts;
  #hasDiverged = false;

  constructor(parts: HostParts) {
    this.#p = parts;
  }

  onLeaderDigest(window: Window, leader: Digest): void {
    const { own, from } = window;
    if (this.#hasDiverged) {
      return;
    }
    this.#hasDiverged = contradicts(window, leader);
    const isSameBase = own.snapshotPosition === leader.snapshotPosition && own.serviceVersion === leader.serviceVersion;
    if (this.#hasDiverged) {
      this.#object(`a call between log positions ${from} and ${own.position} has other results or changes`);
    } else if (own.serviceVersion !== leader.serviceVersion && leader.hash !== 0) {
      this.#hasDiverged = true;
      this.#object(`it has another version at log position ${own.position}`);
    } else if (
      isSameBase &&
      own.snapshotHash !== 0 &&
      leader.snapshotHash !== 0 &&
      own.snapshotHash !== leader.snapshotHash
    ) {
      // This can heal: the members may since have got the field that this standby has in its initial state.
      this.#object('its initial state or last snapshot has other values');
    } else if (isSameBase || this.objection === undefined) {
      this.objection = undefined;
      this.provenAt = own.position;
    }
  }

  #object(how: string): void {
    const isNew = this.objection === undefined;
    this.objection = new AeronError(
      'COPY_DIFFERS',
      `the standby of service '${this.#p.program.name}' takes no snapshots and answers no queries, because ${how} than on the ` +
        'leader. Give it the build of the members. If they were changed after that position, also start it with an empty directory',
    );
    if (isNew) {
      this.#p.report(this.objection);
    }
  }
}
