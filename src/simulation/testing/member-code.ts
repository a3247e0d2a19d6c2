import { AeronError, SemanticVersion } from '../../agrona/internal.ts';
import type { ClusteredService } from '../../cluster/service/mod.ts';
import { checkInteger, checkOneOf, factoryOf, type ServiceSource } from './test-options.ts';

/** What a restart changes. A member keeps what is omitted. */
export interface CodeChange<Service> {
  /** A class, or a function that returns a new instance. Members with the same one must also write the same snapshots. */
  readonly service?: ServiceSource<Service>;
  /** As `SemanticVersion.compose` makes it. `onNewLeadershipTermEvent` tells all members that of the leader. */
  readonly appVersion?: number;
}

/** A service and its `appVersion`. There is one object for each pair. */
export interface Code<Service = ClusteredService> {
  /** For errors. */
  readonly name: string;
  readonly source: ServiceSource<Service>;
  readonly appVersion: number | undefined;
  newService(): Service;
}

/** The code that each member runs. */
export class MemberCode<Service extends ClusteredService> {
  readonly #known: Code<Service>[] = [];
  readonly #byMember: Code<Service>[];

  /** @throws AeronError CONFIGURATION */
  constructor(memberCount: number, source: ServiceSource<Service>, appVersion: number | undefined) {
    this.#byMember = new Array<Code<Service>>(memberCount).fill(this.#codeOf(source, appVersion));
  }

  of(memberId: number): Code<Service> {
    return this.#byMember[memberId]!;
  }

  /** Takes effect when the members start. @throws AeronError CONFIGURATION, and then changes nothing */
  change(memberIds: readonly number[], change: CodeChange<Service>): void {
    if (typeof change !== 'object' || change === null) {
      throw new AeronError(
        'CONFIGURATION',
        `restart takes the new code as an object, such as { service: MyService }, not a ${typeof change}`,
      );
    }
    for (const name of Object.keys(change)) {
      checkOneOf('option', name, ['service', 'appVersion']);
    }
    if ('service' in change) {
      // Fails before a member is killed, also for an import that is undefined.
      factoryOf(change.service!)();
    }
    for (const id of memberIds) {
      const { source, appVersion } = this.of(id);
      this.#byMember[id] = this.#codeOf(change.service ?? source, change.appVersion ?? appVersion);
    }
  }

  #codeOf(source: ServiceSource<Service>, appVersion: number | undefined): Code<Service> {
    checkInteger('appVersion', appVersion ?? 0, -(2 ** 31), 2 ** 31 - 1);
    let code = this.#known.find((known) => known.source === source && known.appVersion === appVersion);
    if (code === undefined) {
      // A function in `{ service: () => ... }` is named after the property.
      const given = source?.name === 'service' ? '' : source?.name;
      const version = appVersion === undefined ? '' : ` ${SemanticVersion.format(appVersion)}`;
      const isTaken = this.#known.some(({ name }) => name === `${given}${version}`);
      const number = this.#known.length + 1;
      const name = given && !isTaken ? `${given}${version}` : `${given || 'service'} #${number}${version}`;
      code = { name, source, appVersion, newService: factoryOf(source) };
      this.#known.push(code);
    }
    return code;
  }
}
