import { unguarded } from '../../platform/guard/mod.ts';
import type { LogLine } from '../../platform/mod.ts';
import { isFollowingDebugger, listenForDebugger, stopInNextCall, whenPaused } from '../../threads/mod.ts';
import type { AnyHandler } from '../definition/mod.ts';
import type { CallObserver, ServiceCore } from '../host/mod.ts';

const MAX_LINES = 10_000;
const SECTIONS = { command: 'commands', timer: 'timers', outcome: 'outcomes' } as const;

/** Looks into the handler of one call in a replay: it collects its log lines, and lets a debugger stop in it. */
export class CallProbe implements CallObserver {
  readonly lines: LogLine[] = [];
  /** Why no debugger could attach. The replay would only log an error of an observer. */
  failure: unknown;
  #hasWaited = false;
  readonly #id: string;
  readonly #core: ServiceCore;
  readonly #onWaiting: () => void;
  #undos: Array<() => void> = [];

  /** @param onWaiting called before it waits for a debugger */
  constructor(id: string, core: ServiceCore, onWaiting: () => void) {
    this.#id = id;
    this.#core = core;
    this.#onWaiting = onWaiting;
  }

  onBegin(title: string): void {
    const core = this.#core;
    if (core.callLog.callId !== this.#id) {
      return;
    }
    this.lines.length = 0; // A handler runs again if the state had to be measured.
    const [, kind, name] = /^(command|timer|outcome) '(.*)'$/s.exec(title) ?? [];
    const handler: AnyHandler | undefined = core.service[SECTIONS[kind as 'command']]?.[name!];
    if (isFollowingDebugger() && handler !== undefined && !this.#hasWaited) {
      this.#hasWaited = true;
      unguarded(() => this.#stopIn(typeof handler === 'function' ? handler : handler.handle));
    }
  }

  #stopIn(handle: object): void {
    try {
      listenForDebugger();
      this.#onWaiting();
      this.#undos = [whenPaused(this.#core.state.mirror()), stopInNextCall(handle)];
    } catch (error) {
      this.failure = error;
    }
  }

  onLog(line: LogLine): void {
    if (line.call === this.#id && this.lines.length < MAX_LINES) {
      this.lines.push(line);
    }
  }

  onEnd(): void {
    for (const undo of this.#undos.splice(0)) {
      unguarded(undo);
    }
  }
}
