import type { LaunchedNode, LaunchSettings, Properties } from '../../launch/internal.ts';
import type { CommandLine } from '../arguments.ts';

/**
 * Launches a node with the properties of a command line, and runs it until SIGINT, SIGTERM or its own end.
 * @param what the name of the node, as in 'Shutting down archive...'
 * @param started returns the description of the node, as in 'Started archive 7 in /data/archive'
 * @returns the exit code
 * @throws the error with which the node failed
 */
export async function runNode<Node extends LaunchedNode>(
  { trapSignals }: CommandLine<unknown>,
  what: string,
  properties: Properties,
  launch: (settings: LaunchSettings) => Promise<Node>,
  started: (node: Node) => string = () => what,
): Promise<number> {
  const barrier = await trapSignals();
  const logger = (text: string) => console.error(text);
  const node = await launch({ properties, logger, signal: barrier.abortSignal });
  console.log(`Started ${started(node)}`);
  await barrier.await(node);
  console.log(`Shutting down ${what}...`);
  await node.close();
  await node.ended;
  return 0;
}
