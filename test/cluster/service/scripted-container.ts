import assert from 'node:assert/strict';
import { type AeronError, AtomicBuffer } from '../../../src/agrona/mod.ts';
import * as C from '../../../src/cluster/codecs/mod.ts';
import { ClusterMarkFile } from '../../../src/cluster/files/mod.ts';
import { asyncAddClusterCounter, asyncAddRecoveryStateCounter } from '../../../src/cluster/protocol/mod.ts';
import {
  type Cluster,
  type ClusteredService,
  ClusterRole,
  type GivenServiceOptions,
  ServiceContainerEngine,
} from '../../../src/cluster/service/mod.ts';
import { AeronCounters } from '../../../src/protocol/mod.ts';
import { MS } from '../../client/manual-platform.ts';
import { encoded, FakeAeron, type FakePublication, type Fields, Sender } from '../client/fake-aeron.ts';

const { LEADER } = ClusterRole;
const { MICROS } = C.ClusterTimeUnit;

export const ID = 2 ** 33 + 6;
export const TEXT = AtomicBuffer.ofString('text');
export const LOG = 'subscription aeron:ipc?alias=log-sc-1 100';
export const CLIENT = 'publication aeron:ipc?alias=client 9';
export const SESSION = { responseStreamId: 9, responseChannel: 'aeron:ipc?alias=client' };
export const PRINCIPAL = Uint8Array.of(1, 2);
export const TERM = {
  leadershipTermId: 4,
  logPosition: 96,
  timestamp: 10n,
  termBaseLogPosition: 32,
  leaderMemberId: 2,
  logSessionId: 6,
  timeUnit: MICROS,
  appVersion: 5,
};
export const CALLBACKS = [
  'onNewLeadershipTermEvent',
  'onSessionOpen',
  'onSessionMessage',
  'onTimerEvent',
  'onSessionClose',
] as const;

export const term = encoded(C.NewLeadershipTermEventEncoder, TERM);
export const opening = (clusterSessionId = ID) =>
  encoded(C.SessionOpenEventEncoder, { clusterSessionId, timestamp: 11n, ...SESSION, putEncodedPrincipal: PRINCIPAL });
export const message = (body = '', timestamp = 12n, id = ID) =>
  encoded(C.SessionMessageHeaderEncoder, { leadershipTermId: 4, clusterSessionId: BigInt(id), timestamp }, body);
export const timer = encoded(C.TimerEventEncoder, { correlationId: 8n, timestamp: 13n });
export const closing = encoded(C.SessionCloseEventEncoder, {
  clusterSessionId: ID,
  timestamp: 14n,
  closeReason: C.CloseReason.TIMEOUT,
});
export const action = (flags = 0, kind: C.ClusterAction = C.ClusterAction.SNAPSHOT) =>
  encoded(C.ClusterActionRequestEncoder, {
    leadershipTermId: 4,
    logPosition: 640,
    timestamp: 15n,
    action: kind,
    flags,
  });
export const ack = (ackId: number, logPosition: number, timestamp = 0n, relevantId = -1) =>
  encoded(C.ServiceAckEncoder, { logPosition, timestamp, ackId, relevantId, serviceId: 1 });
export const termination = (logPosition: number, ackRequired: C.BooleanType = C.BooleanType.TRUE) =>
  encoded(C.ServiceTerminationPositionEncoder, { logPosition, ackRequired });
export const fail = (text: string) => () => {
  throw new Error(text);
};

/** Service 1 of cluster 2, whose duty cycles the test runs. The test also plays the consensus module. */
export class Container {
  readonly aeron = new FakeAeron();
  readonly time = this.aeron.time;
  readonly errors: AeronError[] = [];
  readonly engine: ServiceContainerEngine;
  readonly control: Sender;
  cluster!: Cluster;
  log!: Sender;
  idles = 0;
  onIdle = () => {};

  constructor(service: Partial<ClusteredService> = {}, options: GivenServiceOptions = {}) {
    const idle = (workCount: number) => {
      assert(this.idles < 1000, 'the wait ends');
      this.idles += workCount > 0 ? 0 : 1;
      this.onIdle();
    };
    this.engine = ServiceContainerEngine.launch({
      clusteredService: {
        onSessionMessage() {},
        ...service,
        onStart: (cluster, image) => {
          this.cluster = cluster;
          return service.onStart?.(cluster, image);
        },
      },
      aeron: this.aeron.client,
      clusterDir: '/cluster',
      clusterId: 2,
      serviceId: 1,
      idleStrategy: { alias: 'test', idle, reset() {} },
      errorHandler: (error) => this.errors.push(error as AeronError),
      ...options,
    });
    this.control = new Sender(this.aeron.subscription(' 104'));
    this.engine.invoker.start();
  }

  get toModule(): FakePublication {
    return this.aeron.publication(' 105');
  }

  /** The publications and subscriptions besides those for the consensus module. */
  get streams(): string[] {
    return this.aeron.open.filter((each) => !/ 10[45]$/.test(each));
  }

  get sleepNs(): number {
    return Math.max(0, this.engine.invoker.agent.nextDeadlineNs!() - this.time.nowNs);
  }

  get mark() {
    const file = ClusterMarkFile.openExisting(this.time.platform, '/cluster/cluster-mark-service-1.dat', 0);
    const header = file.header();
    file.close();
    return header;
  }

  /** The values of the counters of a type, each with the end of its label. */
  counters(type?: number): string[] {
    const { countersReader } = this.aeron;
    const found: string[] = [];
    countersReader.forEachMetaData((id, typeId, _key, label) => {
      if (label.includes(' - clusterId=2 serviceId=1') && typeId === (type ?? typeId)) {
        found.push(`${countersReader.getCounterValue(id)}${label.split('serviceId=1')[1]}`);
      }
    });
    return found;
  }

  cycle(afterNs = 2 * MS): number {
    this.time.nowNs += afterNs;
    return this.engine.invoker.invoke();
  }

  /** Adds a commit position up to which everything is committed. */
  addModule(clusterId = 2) {
    const { client } = this.aeron;
    const counter = client.getCounter(
      asyncAddClusterCounter(client, AeronCounters.CLUSTER_COMMIT_POSITION_TYPE_ID, 'commit', clusterId),
    )!;
    counter.set(2 ** 40);
    return counter;
  }

  start(hasSnapshot = false): this {
    const snapshots = [-1, 0, 1].map((serviceId) => ({
      serviceId,
      recordingId: 20 + serviceId,
      leadershipTermId: 4,
      termBaseLogPosition: 0,
      logPosition: 640,
      timestamp: 15n,
    }));
    this.addModule();
    asyncAddRecoveryStateCounter(this.aeron.client, 2, hasSnapshot ? snapshots : []);
    this.cycle();
    return this;
  }

  tell(request: Uint8Array): number {
    this.control.send(request);
    return this.cycle();
  }

  announce(fields: Fields<C.JoinLogEncoder> = {}): number {
    return this.tell(
      encoded(C.JoinLogEncoder, {
        maxLogPosition: 2n ** 62n,
        memberId: 3,
        logSessionId: 1,
        logStreamId: 100,
        role: LEADER,
        logChannel: 'aeron:ipc',
        ...fields,
      }),
    );
  }

  join(fields: Fields<C.JoinLogEncoder> = {}, joinPosition = fields.logPosition): this {
    this.announce(fields);
    this.cycle();
    this.log = new Sender(this.aeron.subscription(LOG), joinPosition);
    this.cycle();
    this.toModule.take();
    return this;
  }

  apply(...entries: Uint8Array[]): number {
    this.log.send(...entries);
    return this.cycle();
  }
}
