import type { ErrorHandler } from '../../../agrona/internal.ts';
import type { Aeron } from '../../../client/internal.ts';
import { ConnectQueue, RecentSenders } from '../../protocol/mod.ts';
import type { ContainerClientSession } from './container-client-session.ts';
import { SessionReplies } from './session-replies.ts';

/** The open sessions of a cluster, in ascending order of their ids. */
export class OpenSessions {
  /** The sessions. Only this class may change the list. */
  readonly list: ContainerClientSession[] = [];
  readonly replies: SessionReplies = new SessionReplies();
  readonly senders: RecentSenders = new RecentSenders();
  /** The sessions that this new leader has yet to connect; undefined when there are none. */
  connects: ConnectQueue<ContainerClientSession> | undefined;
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
      this.connects?.remove(session);
      this.list.splice(this.list.indexOf(session), 1);
    }
    return session;
  }

  connect(aeron: Aeron, errorHandler: ErrorHandler): void {
    this.connects = new ConnectQueue(this.senders.busyFirst(this.list), {
      begin: (session) => session.connect(aeron, errorHandler),
      isDone: (session) => session.isConnectSettled(aeron, errorHandler),
    });
  }

  /** Continues to connect sessions, and sends the replies that wait. Returns the amount of work done. */
  poll(nowNs: number, errorHandler: ErrorHandler): number {
    const count = this.connects?.poll() ?? 0;
    if (this.connects?.isEmpty === true) {
      this.connects = undefined;
    }
    return count + this.replies.poll(nowNs, errorHandler);
  }

  /** Whether a session has yet to be connected. It is then the next one. */
  isAwaited(id: number): boolean {
    const session = this.connects && this.get(id);
    return session !== undefined && !this.connects!.hurry(session);
  }

  resetClosing(): void {
    for (const session of this.list) {
      session.isCloseRequested = false;
    }
  }

  disconnect(aeron: Aeron): void {
    this.connects = undefined;
    for (const session of this.list) {
      session.disconnect(aeron);
    }
  }
}
