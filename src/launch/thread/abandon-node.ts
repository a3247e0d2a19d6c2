/** The node thread and the module of a service may have been bundled separately, so they meet in a global. */
const KEY: unique symbol = Symbol.for('aeron-ts.abandon-node');

const globals = globalThis as { [KEY]?: (reason: string) => void };

export function whenAbandoned(end: (reason: string) => void): void {
  globals[KEY] = end;
}

/** Closes the node of this worker and exits the thread, from within a callback of a service. The node fails with NODE_ENDED. */
export function abandonNode(reason: string): void {
  globals[KEY]?.(reason);
}
