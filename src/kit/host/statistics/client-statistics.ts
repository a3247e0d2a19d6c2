import type { ClientReport } from '../../../cluster/protocol/mod.ts';
import type { ClientSession } from '../../../cluster/service/mod.ts';
import { clientNameIn } from '../../encoding/mod.ts';
import { entryOf, Tally } from './tally.ts';

const MAX_NAMES = 100;
const NO_NAME = '(no name)';

type Session = Pick<ClientSession, 'id' | 'responseChannel'>;

interface Named {
  readonly name: string;
  readonly calls: Tally;
  connections: number;
}

/** The connected clients by name, with their calls. */
export class ClientStatistics {
  readonly #byName = new Map<string, Named>();
  readonly #bySession = new Map<number, Named>();

  /** A session without a name counts from its first call, because the members open such sessions to compare their states. */
  open(session: Session): void {
    const name = clientNameIn(session.responseChannel);
    if (name !== undefined && !this.#bySession.has(session.id)) {
      this.#add(session, name);
    }
  }

  addCalls(session: Session, count: number): void {
    (this.#bySession.get(session.id) ?? this.#add(session, NO_NAME)).calls.count += count;
  }

  close({ id }: Session): void {
    const named = this.#bySession.get(id);
    this.#bySession.delete(id);
    if (named !== undefined && --named.connections === 0) {
      this.#byName.delete(named.name);
    }
  }

  report(nowNs: number): ClientReport[] {
    return [...this.#byName.values()].map(({ name, connections, calls }) => ({
      name,
      connections,
      ...calls.report(nowNs),
    }));
  }

  #add({ id }: Session, given: string): Named {
    const named = entryOf(this.#byName, given, MAX_NAMES, (name) => ({ name, calls: new Tally(), connections: 0 }));
    named.connections++;
    this.#bySession.set(id, named);
    return named;
  }
}
