import assert from 'node:assert/strict';
import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import { BufferClaim, RegistrationError } from '../../../src/client/mod.ts';
import { AsyncConnect } from '../../../src/cluster/client/aeron-cluster.ts';
import { type AeronClusterOptions, createContext } from '../../../src/cluster/client/context.ts';
import * as C from '../../../src/cluster/codecs/mod.ts';
import { ErrorCode } from '../../../src/protocol/mod.ts';
import { SECOND } from '../../client/manual-platform.ts';
import { encoded, FakeAeron, type Fields, Sender } from './fake-aeron.ts';

export const ID = 2 ** 33 + 6;
export const ENDPOINTS = '0=a:1,1=b:1,2=c:1';
export const EGRESS_CHANNEL = 'aeron:udp?endpoint=client:9|rejoin=false';
export const EGRESS = `subscription ${EGRESS_CHANNEL} 102`;
export const OWN = { leadershipTermId: 4, clusterSessionId: ID };
export const TEXT = AtomicBuffer.ofString('text');
export const REFUSAL = new RegistrationError(1, ErrorCode.INVALID_CHANNEL, 'refused');

export const ingressTo = (host: string) => `exclusive aeron:udp?endpoint=${host}:1 101`;
export const message = (body: string, fields: Fields<C.SessionMessageHeaderEncoder> = {}) =>
  encoded(C.SessionMessageHeaderEncoder, { ...OWN, clusterSessionId: BigInt(ID), timestamp: -1n, ...fields }, body);
export const event = (fields: Fields<C.SessionEventEncoder>) =>
  encoded(C.SessionEventEncoder, { ...OWN, leaderHeartbeatTimeoutNs: 3 * SECOND, detail: '', ...fields });
export const newLeader = (fields: Fields<C.NewLeaderEventEncoder> = {}) =>
  encoded(C.NewLeaderEventEncoder, {
    ...OWN,
    leadershipTermId: 5,
    leaderMemberId: 1,
    ingressEndpoints: ENDPOINTS,
    ...fields,
  });
export const pause = (durationMs: number, fields = {}) =>
  encoded(C.PauseIngressEncoder, { ...OWN, durationMs, ...fields });
export const members = (ingressEndpoints: string, fields = {}) =>
  encoded(C.MembersEventEncoder, { ...OWN, ingressEndpoints, ...fields });
export const response = (fields: Fields<C.AdminResponseEncoder>) =>
  encoded(C.AdminResponseEncoder, { clusterSessionId: ID, message: '', putPayload: Uint8Array.of(), ...fields });
export const keepAlive = (leadershipTermId = 4) => encoded(C.SessionKeepAliveEncoder, { ...OWN, leadershipTermId });
/** A header with block length 1, template 2, schema 3 and version 4. */
export const FOREIGN = Buffer.from([1, 0, 2, 0, 3, 0, 4, 0]);

export function optionsOf(aeron: FakeAeron) {
  return {
    aeron: aeron.client,
    ingressChannel: 'aeron:udp',
    ingressEndpoints: ENDPOINTS,
    egressChannel: 'aeron:udp?endpoint=client:9',
  };
}

export function refusing(text: string, error: Error = REFUSAL) {
  return (description: string) => !description.includes(text) || assert.fail(error);
}

export function connecting(options: AeronClusterOptions = {}, likelyLeader?: number, askAllAfterNs?: number) {
  const aeron = new FakeAeron();
  const connect = new AsyncConnect(
    createContext({ ...optionsOf(aeron), ...options }),
    aeron.client,
    likelyLeader,
    undefined,
    askAllAfterNs,
  );
  const poll = (afterNs = 0) => {
    aeron.time.nowNs += afterNs;
    return Array.from({ length: 6 }, () => connect.poll()).find(Boolean);
  };
  let sender: Sender | undefined;
  const egress = () => (sender ??= new Sender(aeron.subscription('subscription')));
  const answer = (fields: Fields<C.SessionEventEncoder> = {}) => {
    egress().send(event({ correlationId: BigInt(aeron.lastCorrelationId), ...fields }));
    return poll()!;
  };
  return { aeron, connect, poll, egress, answer };
}

export function open(options: AeronClusterOptions = {}) {
  const { aeron, poll, egress, answer } = connecting(options);
  poll();
  const session = answer();
  const ingress = aeron.publication(' 101');
  ingress.take();
  const receive = (...messages: Uint8Array[]) => {
    egress().send(...messages);
    return session.pollEgress();
  };
  /** Returns the work count of a poll after some time, and the state after it. */
  const after = (durationNs: number) => {
    aeron.time.nowNs += durationNs;
    return `${session.pollEgress()} ${session.state}`;
  };
  const offers = () => [
    session.offer(TEXT),
    session.offerVector([{ buffer: TEXT }]),
    session.tryClaim(1, new BufferClaim()),
  ];
  return { aeron, session, ingress, egress: egress(), receive, after, offers };
}
