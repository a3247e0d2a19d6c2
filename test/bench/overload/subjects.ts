import type { Options, Stage } from '../../interop/stage.ts';
import type { Side } from '../measurement.ts';
import { Members } from '../members.ts';
import { startEtcd } from '../peers/etcd.ts';
import { findProgram } from '../peers.ts';
import { startScript } from '../start-program.ts';
import { ServedCluster } from './served-cluster.ts';

const START_LIMIT_MS: number = 60_000;

/** Starts the servers, and returns the options of their generator. */
type Start = (stage: Stage, side: Side) => Promise<Options>;

export interface Subject {
  readonly name: string;
  /** The title of its panel in the plot. */
  readonly system: string;
  readonly side: Side;
  readonly start: Start;
}

const OURS: Readonly<Record<string, Start>> = {
  'kit, 4 clients': async (stage, side) => ({
    target: 'kit',
    clients: 4,
    address: await startMembers(stage, side, 'kit'),
  }),
  'kit, 50 clients': async (stage, side) => ({
    target: 'kit',
    clients: 50,
    address: await startMembers(stage, side, 'kit'),
  }),
  gateway: async (stage, side) => {
    const options = { members: await startMembers(stage, side, 'kit'), driver: stage.directory() };
    return {
      target: 'gateway',
      address: await startScript(stage, side, 'overload/gateway-main', options).line(/^http/),
    };
  },
  serveMember: async (stage, side) => ({ target: 'plain', address: await startMembers(stage, side, 'plain') }),
};

const PEERS: Readonly<Record<string, Start>> = {
  Java: async (stage) => {
    const cluster = new Members(stage, 'java', { count: 3, syncLevel: 1, javaClass: 'OverloadNode' });
    await cluster.start();
    return { target: 'java', address: cluster.ingressEndpoints.replace(/\d+=/g, '') };
  },
  etcd: async (stage) => {
    const program = findProgram('etcd');
    if (program === undefined) {
      throw new Error('etcd is not on the PATH');
    }
    const { urls, leader } = await startEtcd(stage, program);
    return { target: 'etcd', address: urls[leader]! };
  },
};

export const SUBJECTS: readonly Subject[] = [
  ...Object.entries(OURS).flatMap(([system, start]): Subject[] => [
    { name: system, system, side: 'typescript', start },
    { name: `${system} (baseline)`, system, side: 'baseline', start },
  ]),
  ...Object.entries(PEERS).map(([system, start]): Subject => ({ name: system, system, side: 'java', start })),
];

async function startMembers(stage: Stage, side: Side, api: 'kit' | 'plain'): Promise<string> {
  const cluster = new ServedCluster(stage, side, { api });
  await cluster.untilReady(AbortSignal.timeout(START_LIMIT_MS));
  return cluster.addresses;
}
