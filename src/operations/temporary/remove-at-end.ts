/** How to delete each copy that this process has, oldest first. */
const removals = new Set<() => void>();
let onHangUp: (() => void) | undefined;

/**
 * Runs `remove` if the process ends before the returned function has run it. That is no `Disposable`, because `using` would hide
 * an error about the path in a SuppressedError.
 */
export function removeAtEnd(remove: () => void): () => void {
  if (removals.size === 0) {
    listen('on');
  }
  removals.add(remove);
  return () => {
    try {
      remove();
    } finally {
      removals.delete(remove);
      if (removals.size === 0) {
        listen('off');
      }
    }
  };
}

/**
 * Makes SIGHUP delete the copies before it ends the process. Only a command calls this: a program's signals are its own. Without
 * a copy there is no listener, because a command that blocks its thread would never run it.
 *
 * @param load returns what else to delete, after the copies
 */
export function removeOnHangUp(load: () => Promise<() => void>): void {
  const end = async (): Promise<void> => {
    try {
      // Without a turn of the event loop between deleting and ending, no work finds its files gone.
      const removeRest = await load().finally(removeAll);
      removeRest();
    } finally {
      process.removeAllListeners('SIGHUP');
      // Windows reports a closed console as SIGHUP, but cannot send that.
      process.kill(process.pid, process.platform === 'win32' ? 'SIGKILL' : 'SIGHUP');
    }
  };
  onHangUp ??= () => void end();
}

function listen(method: 'on' | 'off'): void {
  process[method]('exit', removeAll);
  if (onHangUp !== undefined) {
    process[method]('SIGHUP', onHangUp);
  }
}

function removeAll(): void {
  for (const remove of [...removals].reverse()) {
    try {
      remove();
    } catch {
      // The others must still go, and the next command tries again.
    }
  }
}
