import type { ClientReport } from '../../../cluster/protocol/mod.ts';
import type { ClientSession } from '../../../cluster/service/mod.ts';
import { clientNameIn } from '../../encoding/mod.ts';
import { entryOf, Tally, timeUseOf } from './tally.ts';

const MAX_NAMES = 100;
const NO_NAME = '(no name)';

type Session = Pick<ClientSession, 'id' | 'responseChannel'>;

interface Named {
  readonly name: string;
  readonly calls: Tally;
  readonly usedNs: Tally;
  connections: number;
}

/** The connected clients by name, with their calls. */
export class ClientStatistics {
  readonly #byName = new Map<string, Named>();
  readonly #bySession = new Map<number, Named>();
  #caller: Named | undefined;

  /** A session without a name counts from its first call, because the members open such sessions to compare their states. */
  open(session: Session): void {
    const name = clientNameIn(session.responseChannel);
    if (name !== undefined && !this.#bySession.has(session.id)) {
      this.#add(session, name);
    }
  }

  /** The handlers that run until `endCalls` count for this client. */
  addCalls(session: Session, count: number): void {
    this.#caller = this.#bySession.get(session.id) ?? this.#add(session, NO_NAME);
    this.#caller.calls.count += count;
  }

  addTime(usedNs: number): void {
    if (this.#caller !== undefined) {
      this.#caller.usedNs.count += usedNs;
    }
  }

  endCalls(): void {
    this.#caller = undefined;
  }

  close({ id }: Session): void {
    const named = this.#bySession.get(id);
    this.#bySession.delete(id);
    if (named !== undefined && --named.connections === 0) {
      this.#byName.delete(named.name);
    }
  }

  report(nowNs: number): ClientReport[] {
    return [...this.#byName.values()].map(({ name, connections, calls, usedNs }) => ({
      name,
      connections,
      ...calls.report(nowNs),
      ...timeUseOf(usedNs, nowNs),
    }));
  }

  #add({ id }: Session, given: string): Named {
    const named = entryOf(this.#byName, given, MAX_NAMES, (name) => ({
      name,
      calls: new Tally(),
      usedNs: new Tally(),
      connections: 0,
    }));
    named.connections++;
    this.#bySession.set(id, named);
    return named;
  }
}
