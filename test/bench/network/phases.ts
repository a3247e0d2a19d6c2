/** Each phase yields its figures, so that they are kept if a later one fails. */
import { equal, notEqual } from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Child } from '../../interop/child.ts';
import { request } from '../calls/requests.ts';
import { type Measure, measureOf } from '../measurement.ts';
import { median } from '../table.ts';
import type { ClusterPrograms } from './clusters.ts';
import { BLOCK_LENGTH, COPIED_BLOCKS } from './digest.ts';
import { type EmulatedNetwork, startPair } from './emulated-network.ts';

const CONNECTS: number = 3;
/** For the copied member to join the live log. Until then, the leader sends it each write twice. */
const JOIN_MS: number = 1500;

export async function* measureTcp(
  network: EmulatedNetwork,
  algorithm: string,
  seconds: number,
): AsyncGenerator<Measure> {
  const { client, servers } = network;
  client.host.setCongestionControl(servers[0]!.host, algorithm);
  yield await measureWrites(network, await startPair('network/tcp-main', servers[0]!, client), seconds);
}

export async function* measureCluster(
  network: EmulatedNetwork,
  programs: ClusterPrograms,
  seconds: number,
): AsyncGenerator<Measure> {
  const members = network.servers.map((_, id) => programs.startMember(id));
  try {
    await Promise.all(members.map((member) => member.line(/^LAUNCHED/)));
    const client = programs.startClient();
    await client.line(/^READY/);
    yield await measureCopy(programs, members, client);
    await sleep(JOIN_MS);
    yield await measureWrites(network, client, seconds);
    yield await measureConnect(network, client);
    yield await measureFailover(members, client);
  } catch (cause) {
    throw new Error(members.map(({ name, state, lastOutput }) => `\n--- ${name}, ${state}:\n${lastOutput}`).join(''), {
      cause,
    });
  }
}

/** Fills the log, and replaces a follower by an empty one. The time runs from its launch until it has applied that log. */
async function measureCopy(programs: ClusterPrograms, members: Child[], client: Child): Promise<Measure> {
  const { leader, digest } = await request(client, { kind: 'write', count: COPIED_BLOCKS });
  const applied = async (member: Child): Promise<void> =>
    equal(
      measureOf(await member.line(/^APPLIED/))['digest'],
      digest,
      `${member.name} has another digest than the client`,
    );
  await Promise.all(members.map(applied));
  const id = (leader! + 1) % members.length;
  await members[id]!.kill();
  members[id] = programs.startMember(id);
  await members[id].line(/^LAUNCHED/);
  const startMs = performance.now();
  await applied(members[id]);
  return { copy: (performance.now() - startMs) * 1e6 };
}

async function measureWrites(
  { servers, ping, trackTraffic }: EmulatedNetwork,
  client: Child,
  seconds: number,
): Promise<Measure> {
  const traffic = trackTraffic();
  const [{ sent, measured }, { p50 }] = await Promise.all([
    request(client, { kind: 'write', seconds }),
    ping(2 * seconds),
  ]);
  const { sentBytes, sentPackets, deliveredPackets } = traffic();
  return {
    'write-rate': measured! / seconds,
    // Each server has to get each byte once.
    overhead: sentBytes / (sent! * BLOCK_LENGTH * servers.length),
    'lost-share': Math.max(0, 1 - deliveredPackets / sentPackets),
    'loaded-round-trip': p50!,
  };
}

async function measureConnect({ roundTripNs }: EmulatedNetwork, client: Child): Promise<Measure> {
  const timesNs = new Float64Array(CONNECTS);
  for (let i = 0; i < CONNECTS; i++) {
    timesNs[i] = (await request(client, { kind: 'connect' }))['connect']!;
  }
  return { 'connect-round-trips': median(timesNs.sort()) / roundTripNs };
}

/** The time from the kill of the leader to the answer to the next write. */
async function measureFailover(members: readonly Child[], client: Child): Promise<Measure> {
  const killed = (await request(client, { kind: 'write', count: 1 }))['leader']!;
  const startMs = performance.now();
  await members[killed]!.kill();
  notEqual((await request(client, { kind: 'write', count: 1, killed }))['leader'], killed);
  return { failover: (performance.now() - startMs) * 1e6 };
}
