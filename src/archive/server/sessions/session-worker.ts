import { type Agent, AgentTerminationError, type ErrorHandler } from '../../../agrona/internal.ts';
import type { Session } from './session.ts';

/**
 * An agent that runs sessions, each once per duty cycle. An error that a session throws goes to the error handler and
 * does not affect the others. Upstream: `SessionWorker`.
 */
export abstract class SessionWorker<T extends Session> implements Agent {
  abstract readonly roleName: string;
  protected readonly errorHandler: ErrorHandler;
  private readonly sessions: T[] = [];
  private isClosed = false;

  constructor(errorHandler: ErrorHandler) {
    this.errorHandler = errorHandler;
  }

  every(condition: (session: T) => boolean): boolean {
    return this.sessions.every(condition);
  }

  doWork(): number {
    const { sessions } = this;
    let workCount = 0;
    for (let i = sessions.length - 1; i >= 0; i--) {
      const session = sessions[i]!;
      try {
        workCount += session.doWork();
      } catch (error) {
        if (error instanceof AgentTerminationError) {
          throw error;
        }
        this.errorHandler(error);
      }
      if (session.isDone) {
        this.remove(i);
        this.closeSession(session);
      }
    }
    return workCount;
  }

  onClose(): void {
    if (!this.isClosed) {
      this.isClosed = true;
      this.beforeSessionsClose();
      for (const session of this.sessions.splice(0)) {
        this.closeSession(session);
      }
      this.afterSessionsClose();
    }
  }

  addSession(session: T): void {
    this.sessions.push(session);
  }

  protected closeSession(session: T): void {
    this.guard(() => session.close());
  }

  protected beforeSessionsClose(): void {}

  protected afterSessionsClose(): void {}

  /** Calls `action`, and passes what it throws to the error handler. */
  protected guard(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.errorHandler(error);
    }
  }

  /** Fills the gap with the last session, since the order of sessions does not matter. */
  private remove(index: number): void {
    const last = this.sessions.pop()!;
    if (index < this.sessions.length) {
      this.sessions[index] = last;
    }
  }
}
