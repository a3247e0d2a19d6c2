import { AeronError } from '../../agrona/internal.ts';
import { type ClusteredService, misspelledCallbacks } from '../../cluster/service/mod.ts';
import type { LogLine } from '../../platform/mod.ts';
import { TestLog } from '../test-log/mod.ts';
import { CheckedCluster } from './checked-cluster.ts';
import type { CodeChange } from './member-code.ts';
import { hit } from './schedule.ts';
import { SessionClient, type TestClient } from './test-client.ts';
import { CHECK_OPTIONS, type CheckOptions, checkInteger, checkOptions, type ServiceSource } from './test-options.ts';

export interface TestClusterOptions<Service = ClusteredService> extends CheckOptions<Service> {
  /** Determines the order of events, and so which member leads; 1 by default. */
  readonly seed?: number;
  /** The `appVersion` with which the members start, as `SemanticVersion.compose` makes it; 0.0.1 by default. */
  readonly appVersion?: number;
}

/** A simulated cluster, and its first client. Time passes only while one of its calls is pending. */
export interface TestCluster<Service = ClusteredService> extends TestClient {
  /** The leader's instance of the service. Read it again after a failover or a restart. */
  readonly service: Service;
  readonly leaderMemberId: number;
  /** The cluster time in epoch milliseconds. It begins on 2026-01-01, and each call takes some. */
  readonly time: bigint;
  /** Returns another client, with an open session. */
  connect(): Promise<TestClient>;
  /** Moves the cluster time forward by `ms` milliseconds. Each timer on the way fires at its deadline. */
  advance(ms: number): Promise<void>;
  /** Takes a snapshot on all running members. */
  snapshot(): Promise<void>;
  /**
   * Kills the leader, and waits until the clients have found the next one. Returns the id of the killed member.
   * @throws AeronError ILLEGAL_STATE if no majority would be left
   */
  killLeader(): Promise<number>;
  /** Restarts a member from its latest snapshot and its log. Without an id, restarts all members, which ends all sessions. */
  restart(memberId?: number): Promise<void>;
  /** Calls `onTerminate`, and ends the cluster. */
  close(): Promise<void>;
  [Symbol.asyncDispose](): Promise<void>;
}

interface Logs {
  /** The lines of `cluster.log` at all levels, oldest first. Those from 'info' on, or from AERON_LOG_LEVEL, are also printed. */
  readonly logs: readonly LogLine[];
}

/** What `testCluster` returns: a `TestCluster` whose members can restart on other code. */
export interface UpgradableTestCluster<Service = ClusteredService> extends TestCluster<Service> {
  /**
   * Restarts all members on other code, which they keep in later restarts. It must load their snapshots, and replay the log after
   * them to the same results. Returns this cluster, with the type of the new service.
   * @throws AeronError INVARIANT_BROKEN, CONFIGURATION
   */
  restart<Next extends ClusteredService = Service & ClusteredService>(
    code: CodeChange<Next>,
  ): Promise<UpgradableTestCluster<Next>>;
  /** Restarts one member on other code, as in a rolling upgrade. It must also handle new entries as the other members do. */
  restart<Next extends ClusteredService = never>(
    memberId: number,
    code: CodeChange<Next>,
  ): Promise<UpgradableTestCluster<Service | Next>>;
  /** Restarts a member, or all members, on the code that they have. */
  restart(memberId?: number): Promise<void>;
}

/** The time in which the service of a new leader connects to its clients. */
const RECONNECT_MS = 200;

/**
 * Starts a cluster that runs a service in this thread, in virtual time:
 *
 *     await using cluster = await testCluster(CounterService);
 *     await cluster.send('be');
 *     await cluster.killLeader();
 *     assert.equal((await cluster.request('be')).text, 'be: 2');
 *
 * If a callback throws or reads the wall clock, if the members diverge, or if the snapshot omits state, the pending call and
 * all later ones reject with an AeronError INVARIANT_BROKEN that names the message and its log position.
 *
 * @throws AeronError CONFIGURATION, INVARIANT_BROKEN
 */
export async function testCluster<Service extends ClusteredService>(
  service: ServiceSource<Service>,
  options: TestClusterOptions<Service> = {},
): Promise<UpgradableTestCluster<Service> & Logs> {
  checkOptions(options, { seed: [], appVersion: [], ...CHECK_OPTIONS });
  checkInteger('seed', options.seed ?? 1, 0);
  const checked = new CheckedCluster(service, options, options.seed ?? 1, 0, options.appVersion, new TestLog());
  try {
    for (const message of misspelledCallbacks(checked.services[0]?.service)) {
      checked.serviceLog.write({ level: 'warn', message, fields: {} });
    }
    await checked.settle();
  } catch (error) {
    checked.close();
    throw error;
  }
  return new ScriptedCluster(checked);
}

class ScriptedCluster<Service extends ClusteredService>
  extends SessionClient
  implements UpgradableTestCluster<Service>
{
  readonly #checked: CheckedCluster<Service>;
  readonly #clients: SessionClient[] = [this];

  constructor(checked: CheckedCluster<Service>) {
    super(checked, 1, () => checked.settle());
    this.#checked = checked;
  }

  get service(): Service {
    return this.#checked.services[this.leaderMemberId]!.service;
  }

  get leaderMemberId(): number {
    const { leader } = this.#checked.cluster;
    if (leader === undefined) {
      throw new AeronError(
        'ILLEGAL_STATE',
        'the test cluster has no leader: it is closed, or killLeader() or restart() was not awaited',
      );
    }
    return leader.id;
  }

  get logs(): readonly LogLine[] {
    return this.#checked.serviceLog.lines;
  }

  get time(): bigint {
    return this.#checked.time;
  }

  async connect(): Promise<TestClient> {
    const client = new SessionClient(this.#checked, this.#clients.length + 1, () => this.#checked.settle());
    this.#clients.push(client);
    await client.open();
    return client;
  }

  async advance(ms: number): Promise<void> {
    checkInteger('ms', ms, 0);
    await this.#checked.advanceTo(this.time + BigInt(ms));
  }

  snapshot(): Promise<void> {
    return this.#checked.snapshot();
  }

  async killLeader(): Promise<number> {
    const leader = await this.#checked.catchUp();
    const left = this.#checked.living.length - 1;
    const { members } = this.#checked.cluster;
    if (left <= members.length / 2) {
      const dead = members.find(({ isThere }) => !isThere);
      const advice = dead === undefined ? 'use at least 3 members' : `call restart(${dead.id}) first`;
      throw new AeronError(
        'ILLEGAL_STATE',
        `killing the leader would leave ${left} of ${members.length} members, which is no majority; ${advice}`,
      );
    }
    await hit(this.#checked, leader, 'kill');
    await this.#recover();
    return leader.id;
  }

  restart<Next extends ClusteredService>(code: CodeChange<Next>): Promise<UpgradableTestCluster<Next>>;
  restart<Next extends ClusteredService>(
    memberId: number,
    code: CodeChange<Next>,
  ): Promise<UpgradableTestCluster<Service | Next>>;
  restart(memberId?: number): Promise<void>;
  async restart(first?: number | CodeChange<Service>, second?: CodeChange<Service>): Promise<unknown> {
    const isForAll = typeof first === 'function' || (typeof first === 'object' && first !== null);
    const [memberId, change] = isForAll ? [undefined, first] : [first, second];
    const { members } = this.#checked.cluster;
    checkInteger('memberId', memberId ?? 0, 0, members.length - 1);
    await this.#checked.catchUp();
    const chosen = memberId === undefined ? members : [members[memberId]!];
    if (change !== undefined) {
      this.#checked.code.change(
        chosen.map(({ id }) => id),
        change,
      );
    }
    await this.#checked.restart(chosen);
    await this.#recover();
    return change === undefined ? undefined : this;
  }

  async close(): Promise<void> {
    this.#checked.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #recover(): Promise<void> {
    await this.#checked.catchUp();
    await Promise.all(this.#clients.map((client) => client.followLeader()));
    await this.#checked.sleep(RECONNECT_MS);
    await this.#checked.settle();
  }
}
