import { join } from 'node:path';
import type { Child } from '../../interop/child.ts';
import type { Options, Stage } from '../../interop/stage.ts';
import { freePort, ownPorts } from '../../ports.ts';
import type { Side } from '../measurement.ts';
import { Members } from '../members.ts';
import { DISK, startClass, startScript } from '../start-program.ts';
import { prepareCounting } from './count-functions.ts';
import { FLOOR, type System } from './systems.ts';

/** Three members and a client, which answers requests. */
export interface Processes {
  readonly members: readonly Child[];
  readonly client: Child;
}

export const floor: System<Processes> = {
  name: FLOOR,
  start: async (stage) => {
    const ports = Array.from({ length: 4 }, () => freePort());
    const start = (id: number): Promise<Child> =>
      ready(
        startScript(stage, 'typescript', 'calls/floor-main', { id, ports: ports.join(), file: stage.directory(DISK) }),
      );
    return { members: await Promise.all([0, 1, 2].map(start)), client: await start(3) };
  },
};

/**
 * The kit with and without `module`, of this clone and of the baseline, if they are among `sides`.
 * @param isCounting whether the processes count their duty cycles and function calls
 */
export function kits(sides: readonly Side[], isCounting = false): System<Processes>[] {
  return [true, false].flatMap((hasModule) =>
    sides
      .filter((side) => side !== 'java')
      .map((side) => ({
        name: `${side === 'baseline' ? side : 'kit'} ${hasModule ? 'with' : 'without'} module`,
        start: (stage: Stage) => startKit(stage, side, hasModule, isCounting),
      })),
  );
}

/** A synced echo service, with Java's client. */
export async function startEcho(stage: Stage, side: Side): Promise<Processes> {
  const cluster = new Members(stage, side, { count: 3, syncLevel: 1 });
  await cluster.start();
  const client = startClass(stage, 'ClusterCalls', { dir: stage.directory(), endpoints: cluster.ingressEndpoints });
  return { members: cluster.nodes, client: await ready(client) };
}

async function ready(child: Child): Promise<Child> {
  await child.line(/^READY/);
  return child;
}

async function startKit(stage: Stage, side: Side, hasModule: boolean, isCounting: boolean): Promise<Processes> {
  const folder = isCounting ? prepareCounting(side) : '';
  const preload = isCounting ? join(folder, 'calls/count-cycles-main') : undefined;
  const addresses = [0, 10, 20].map((offset) => `localhost:${ownPorts() + offset}`);
  const start = (script: string, options: Options): Promise<Child> =>
    ready(startScript(stage, side, join(folder, script), { members: addresses.join(), ...options }, preload));
  const members = await Promise.all(
    addresses.map((_, member) =>
      start('calls/member-main', { member, hasModule, dir: stage.directory(DISK), driver: stage.directory() }),
    ),
  );
  return { members, client: await start('calls/client-main', {}) };
}
