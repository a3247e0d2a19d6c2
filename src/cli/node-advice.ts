const OLDEST_MAINTAINED_NODE = 22;

export const ADVISED_NODE: string = 'Node.js 24 or later';

/** Says why to leave a major version of Node.js on which the package still runs. Undefined if there is no reason. */
export function drawbacksOfNode(major: number): string | undefined {
  return major < OLDEST_MAINTAINED_NODE
    ? `Node.js ${major} is still supported, but it gets no security fixes, and is slower than ${ADVISED_NODE}`
    : undefined;
}
