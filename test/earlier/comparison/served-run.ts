import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { EventCode } from '../../../src/cluster/codecs/mod.ts';
import type { ClusterClient, ClusteredService } from '../../../src/cluster/mod.ts';
import type * as Simulation from '../../../src/simulation/mod.ts';
import type { Outcome, Step } from './program.ts';

/** The modules of one version. */
export type Stack = typeof Simulation & { readonly ClusterClient: typeof ClusterClient };

const CHANNEL = 'aeron:udp?term-length=64k';
const TIMEOUT_NS = 60e9;
/** Replies, events and the end of a session arrive within this time. */
const QUIET_NS = 100e6;

/** Runs the steps on a whole simulated member, and notes only what reaches a real client through its media driver. */
export async function runServed(stack: Stack, service: ClusteredService, steps: readonly Step[]): Promise<Outcome[]> {
  const world = new stack.SimulatedWorld({ seed: 1 });
  const cluster = stack.SimulatedCluster.launch(world, { memberCount: 1, newService: () => service, onError() {} });
  const { host } = stack.SimulatedMediaDriver.launch(world.host('client', { addresses: ['10.0.1.1'] }));
  const { platform } = host.process('client');
  const received: string[] = [];

  async function settled<Result>(promise: Promise<Result>): Promise<Result> {
    let isSettled = false;
    void Promise.allSettled([promise]).then(() => {
      isSettled = true;
    });
    assert(await world.settleUntil(() => isSettled, TIMEOUT_NS));
    return promise;
  }

  async function connect(): Promise<ClusterClient> {
    const client = await settled(
      stack.ClusterClient.connect({
        platform,
        ingressChannel: CHANNEL,
        ingressEndpoints: cluster.ingressEndpoints,
        egressChannel: `${CHANNEL}|endpoint=10.0.1.1:0`,
        onMessage(_session, _time, buffer, offset, length) {
          const hash = createHash('sha1').update(buffer.copyBytes(offset, length)).digest('hex');
          received.push(`${length} bytes ${hash.slice(0, 8)}`);
        },
      }),
    );
    client.on('sessionEvent', ({ code }) => received.push(`event ${code === EventCode.ERROR ? 'ERROR' : code}`));
    await world.settleUntil(() => false, QUIET_NS);
    return client;
  }

  assert(world.runUntil(() => cluster.leader !== undefined, TIMEOUT_NS));
  const outcomes: Outcome[] = [{ step: -1, when: 'at once', verdict: 'returns' }];
  let client: ClusterClient | undefined;
  for (const [step, { via }] of steps.entries()) {
    client = client?.isClosed === false ? client : await connect();
    await settled(client.send(JSON.stringify([via, step])));
    await world.settleUntil(() => false, QUIET_NS);
    const verdict = received.length > 0 ? 'returns' : 'no reply';
    outcomes.push({ step, when: 'at once', verdict, value: received.splice(0).join(', ') });
  }
  return outcomes;
}
