import assert from 'node:assert/strict';
import { AeronError, MILLISECOND_NS, messageOf, SECOND_NS } from '../../../../src/agrona/internal.ts';
import type { ConsensusModuleOptions } from '../../../../src/cluster/consensus/mod.ts';
import { ClusterClient } from '../../../../src/cluster/mod.ts';
import { verifiedService } from '../../../../src/cluster/service/mod.ts';
import { restart } from '../../../../src/simulation/disturb.ts';
import {
  SimulatedCluster,
  SimulatedMediaDriver,
  type SimulatedMember,
  SimulatedWorld,
} from '../../../../src/simulation/mod.ts';
import { Bank, type Edition, FIRST } from './bank.ts';

interface Options {
  readonly seed?: number;
  readonly memberCount?: number;
  readonly edition?: Edition;
  readonly loss?: number;
  readonly consensusModule?: ConsensusModuleOptions;
}

/** Simulated members that run the bank as `serveMember` would, with a client that remembers what it was told. */
export class EditedCluster {
  readonly world: SimulatedWorld;
  readonly cluster: SimulatedCluster;
  /** The code on the disks, which the next start of a member loads. */
  edition: Edition;
  accepted: string | undefined;
  /** The balance in each reply, by the id of its deposit. */
  readonly confirmed = new Map<number, number>();
  /** Why each member has refused to serve since its last start, by id. */
  readonly refusals = new Map<number, string>();
  readonly messages: string[] = [];
  readonly banks: Bank[] = [];
  /** How often a member has copied a snapshot because its code had changed. */
  copyCount = 0;
  readonly #allBanks: Bank[] = [];
  /** While set, the client sends a deposit at this interval, and does not wait for replies. */
  loadIntervalMs: number | undefined;
  readonly #driver: SimulatedMediaDriver;
  readonly #fallenBehind = new Set<number>();
  #client: ClusterClient | undefined;
  #connections = 0;
  #lastId = 0;

  constructor({ seed = 1, memberCount = 3, edition = FIRST, loss = 0, consensusModule }: Options = {}) {
    this.edition = edition;
    this.world = new SimulatedWorld({ seed, startEpochMs: Date.UTC(2026, 0), links: { latencyNs: 200_000, loss } });
    this.#driver = SimulatedMediaDriver.launch(this.world.host('client', { addresses: ['10.0.1.1'] }));
    this.cluster = SimulatedCluster.launch(this.world, {
      memberCount,
      fileSyncLevel: 1,
      variables: { AERON_TIMEOUTS: 'local-network' },
      consensusModule: {
        snapshotOnStop: true,
        maxConcurrentSessions: 100,
        logger: (text) => this.messages.push(text),
        ...consensusModule,
      },
      newService: (id) => {
        this.banks[id] = new Bank(this.edition);
        this.#allBanks.push(this.banks[id]);
        return verifiedService(this.banks[id], { code: this.edition.code, accepted: this.accepted });
      },
      onError: (id, _, error) => this.#onError(id, error),
    });
    const load = () => {
      if (this.loadIntervalMs !== undefined) {
        this.#send();
      }
      this.world.after((this.loadIntervalMs ?? 50) * MILLISECOND_NS, load);
    };
    load();
  }

  get members() {
    return this.cluster.members;
  }

  get followers() {
    return this.members.filter((member) => member.isRunning && !member.isLeader);
  }

  get snapshotCounts() {
    return this.banks.map(({ snapshotCount }) => snapshotCount);
  }

  /** The snapshots that all members have taken, over all their starts. */
  get totalSnapshotCount() {
    return this.#allBanks.reduce((sum, { snapshotCount }) => sum + snapshotCount, 0);
  }

  /** Runs until the condition holds. Like `serveMember`, it starts a member again that has ended to copy a snapshot. */
  async until(condition: () => boolean) {
    const isMet = () => this.#fallenBehind.size > 0 || condition();
    for (;;) {
      const hasHappened = await this.world.settleUntil(isMet, 60 * SECOND_NS);
      assert(
        hasHappened,
        [condition, ...this.members.map((each) => each.describe()), ...this.messages.slice(-9)].join('\n'),
      );
      if (this.#fallenBehind.size === 0) {
        return;
      }
      for (const id of this.#fallenBehind) {
        this.#fallenBehind.delete(id);
        this.members[id]!.stop();
        this.start(this.members[id]!);
      }
    }
  }

  async run(durationMs: number) {
    const endNs = this.world.now + durationMs * MILLISECOND_NS;
    await this.until(() => this.world.now >= endNs);
  }

  /** Returns the balance in the reply. */
  async deposit(count = 1) {
    await this.connect();
    let id = 0;
    for (let sent = 0; sent < count; sent++) {
      id = this.#send();
      await this.until(() => this.confirmed.has(id));
    }
    return this.confirmed.get(id);
  }

  async connect() {
    await this.until(() => this.cluster.leader !== undefined);
    if (this.#client?.isClosed === false && this.#client.leadershipTermId === this.cluster.leader!.leadershipTermId) {
      return;
    }
    void this.#client?.close();
    this.#client = undefined;
    ClusterClient.connect({
      platform: this.#driver.host.process(`client-${++this.#connections}`).platform,
      ingressChannel: 'aeron:udp?term-length=64k',
      ingressEndpoints: this.cluster.ingressEndpoints,
      egressChannel: `aeron:udp?term-length=64k|endpoint=10.0.1.1:${20_000 + this.#connections}`,
      onMessage: (_session, _time, buffer, offset, length) => {
        const [id, balance] = buffer.getStringWithoutLength(offset, length).split(' ').map(Number);
        this.confirmed.set(id!, balance!);
      },
    }).then(
      (client) => (this.#client = client),
      (error) => this.messages.push(`client: ${messageOf(error)}`),
    );
    await this.until(() => this.#client !== undefined);
  }

  /** Sends SIGTERM to these members, `apartMs` after each other. Returns the time until the last has ended, in milliseconds. */
  async stop(members: readonly SimulatedMember[] = this.members, apartMs = 0) {
    const startNs = this.world.now;
    const signalNs = (member: SimulatedMember) => startNs + members.indexOf(member) * apartMs * MILLISECOND_NS;
    for (let left = members.filter(({ isThere }) => isThere); left.length > 0;) {
      let ready: SimulatedMember[] = [];
      await this.until(() => {
        ready = left.filter((each) => !each.isRunning || (this.world.now >= signalNs(each) && each.prepareToClose()));
        return ready.length > 0;
      });
      for (const member of ready) {
        member.stop();
      }
      left = left.filter(({ isThere }) => isThere);
    }
    return (this.world.now - startNs) / MILLISECOND_NS;
  }

  kill(members: readonly SimulatedMember[] = this.members) {
    for (const member of members) {
      member.kill();
    }
  }

  start(...members: readonly SimulatedMember[]) {
    for (const member of members) {
      this.refusals.delete(member.id);
      member.kill();
      restart(this.cluster, member);
    }
  }

  /** Starts the members that do not run with this code, and waits until each has caught up or refused, or no quorum is left. */
  async startAll(edition = this.edition) {
    this.edition = edition;
    await this.run(100);
    this.start(...this.members.filter(({ isRunning }) => !isRunning));
    await this.settle();
  }

  async settle() {
    const hasQuorum = () => 2 * this.refusals.size < this.members.length;
    const follows = ({ id, electionState, leadershipTermId }: SimulatedMember) =>
      this.refusals.has(id) || (electionState === 17 && leadershipTermId === this.cluster.leader?.leadershipTermId);
    // A service is behind its consensus module, and may still refuse.
    for (let round = 0; round < 2; round++) {
      await this.until(() => !hasQuorum() || this.members.every(follows));
      await this.run(200);
    }
  }

  /** Returns the confirmed replies that the state of a member that serves contradicts or lacks. */
  async brokenReplies() {
    const confirmed = [...this.confirmed];
    await this.run(500);
    return this.members
      .filter(({ id, isRunning }) => isRunning && !this.refusals.has(id))
      .flatMap(({ id }) =>
        confirmed.map(([deposit, told]) => ({ id, deposit, told, has: this.banks[id]!.balances.get(deposit) })),
      )
      .filter(({ told, has }) => told !== has);
  }

  #send() {
    this.#client?.send(`deposit ${++this.#lastId}`).catch(() => {});
    return this.#lastId;
  }

  #onError(id: number, error: unknown) {
    const { cause } = error as Error;
    this.messages.push(`${Math.round(this.world.now / MILLISECOND_NS)} ms, member ${id}: ${messageOf(error)}`);
    if (AeronError.hasCode(cause, 'ANSWERS_CHANGED')) {
      this.refusals.set(id, cause.message);
    } else if (AeronError.hasCode(cause, 'FALLEN_BEHIND')) {
      this.#fallenBehind.add(id);
      this.copyCount++;
    }
  }
}
