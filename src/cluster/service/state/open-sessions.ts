import type { ErrorHandler } from '../../../agrona/internal.ts';
import type { Aeron } from '../../../client/internal.ts';
import type { ContainerClientSession } from './container-client-session.ts';
import { SessionReplies } from './session-replies.ts';

/** The open sessions of a cluster, in ascending order of their ids. */
export class OpenSessions {
  /** The sessions. Only this class may change the list. */
  readonly list: ContainerClientSession[] = [];
  readonly replies: SessionReplies = new SessionReplies();
  private readonly byId = new Map<number, ContainerClientSession>();
  /** The result of the last `get`: the next message is often of the same session. */
  private last: ContainerClientSession | undefined;

  get(id: number): ContainerClientSession | undefined {
    if (this.last?.id !== id) {
      this.last = this.byId.get(id);
    }
    return this.last;
  }

  add(session: ContainerClientSession): void {
    this.last = session;
    this.byId.set(session.id, session);
    let index = this.list.length;
    while (index > 0 && this.list[index - 1]!.id > session.id) {
      index--;
    }
    this.list.splice(index, 0, session);
  }

  /** Removes a session and returns it; undefined when there is none with this id. */
  remove(id: number): ContainerClientSession | undefined {
    const session = this.byId.get(id);
    if (session !== undefined) {
      this.last = undefined;
      this.byId.delete(id);
      this.list.splice(this.list.indexOf(session), 1);
    }
    return session;
  }

  connect(aeron: Aeron, errorHandler: ErrorHandler): void {
    for (const session of this.list) {
      session.connect(aeron, errorHandler);
    }
  }

  isConnectSettled(aeron: Aeron, errorHandler: ErrorHandler): boolean {
    return this.list.every((session) => session.isConnectSettled(aeron, errorHandler));
  }

  resetClosing(): void {
    for (const session of this.list) {
      session.isClosing = false;
    }
  }

  disconnect(aeron: Aeron): void {
    for (const session of this.list) {
      session.disconnect(aeron);
    }
  }
}
