import assert from 'node:assert/strict';
import { it } from 'node:test';
import { AtomicBuffer } from '../../../../src/agrona/mod.ts';
import type { Header } from '../../../../src/client/mod.ts';
import { AdminRequestType } from '../../../../src/cluster/codecs/mod.ts';
import { IngressAdmission, SessionTurn } from '../../../../src/cluster/consensus/clients/ingress-admission.ts';
import { SessionIngress } from '../../../../src/cluster/consensus/clients/session-ingress.ts';
import {
  IngressHandler,
  type IngressHandlerParts,
} from '../../../../src/cluster/consensus/handlers/ingress-handler.ts';
import { headerOf } from '../clients/session-fakes.ts';

it('the leader never gives a message an earlier time than the close of a session before it', () => {
  const header = {} as Header;
  const times: bigint[] = [];
  let now = 0n;
  const parts = {
    view: {
      leadershipTermId: 0,
      isLeader: true,
      intake: 'take',
      isSnapshotDue: false,
      nowNs: 0,
      get time() {
        return ++now;
      },
    },
    sessions: {
      get: () => ({ isOpen: true, turn: new SessionTurn(), ingress: { isOwn: () => true } }),
      onClose: () => times.push(++now),
    },
    admission: new IngressAdmission(),
    log: { appendMessage: (_term: number, _session: unknown, time: bigint) => times.push(time) },
  };
  const handler = new IngressHandler(parts as unknown as IngressHandlerParts);
  const message = AtomicBuffer.allocate(8);
  handler.onPoll();
  handler.onIngressMessage(0, 1, message, 0, 8, header);
  handler.onSessionClose(0, 2, header);
  handler.onIngressMessage(0, 1, message, 0, 8, header);
  assert.deepEqual(times, [1n, 2n, 3n]);
});

it('a keep-alive extends the session of a client', () => {
  const session = { isOpen: true, ingress: { isOwn: () => true }, timeOfLastActivityNs: 1 };
  const parts = { view: { leadershipTermId: 0, isLeader: true, nowNs: 5 }, sessions: { get: () => session } };
  new IngressHandler(parts as unknown as IngressHandlerParts).onSessionKeepAlive(0, 1, {} as Header);
  assert.equal(session.timeOfLastActivityNs, 5);
});

it('the leader ignores messages with the session id of another client', () => {
  const reports: string[] = [];
  const ingress = new SessionIngress('aeron:udp?endpoint=10.0.0.5:9100');
  ingress.open(headerOf('10.0.0.5:1', 1));
  const session = { isOpen: true, ingress, timeOfLastActivityNs: 1 };
  // There is nothing else that the handler could use.
  const parts = {
    view: { leadershipTermId: 0, isLeader: true, nowNs: 5 },
    sessions: { get: () => session },
    report: (error: Error) => reports.push(error.message),
  };
  const handler = new IngressHandler(parts as unknown as IngressHandlerParts);
  const stranger = headerOf('10.0.0.5:2', 2);
  handler.onIngressMessage(0, 1, AtomicBuffer.allocate(8), 0, 8, stranger);
  handler.onSessionKeepAlive(0, 1, stranger);
  handler.onSessionClose(0, 1, stranger);
  handler.onAdminRequest({
    ...{ leadershipTermId: 0, clusterSessionId: 1, correlationId: 1n },
    ...{ requestType: AdminRequestType.SNAPSHOT, payload: new Uint8Array(0), header: stranger },
  });
  assert.equal(session.timeOfLastActivityNs, 1);
  assert.deepEqual(reports, [
    'WARN - 10.0.0.5:2 has sent a message for the session of another client, which was ignored',
  ]);
});
