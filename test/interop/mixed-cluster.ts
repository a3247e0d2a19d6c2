import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { ElectionState } from '../../src/cluster/protocol/mod.ts';
import { AeronCounters } from '../../src/protocol/mod.ts';
import { until } from '../robustness/place.ts';
import type { Child } from './child.ts';
import { JavaCluster, type JavaMember, javaClusterClient } from './java-cluster.ts';
import { counterOf, type Language, type Stage } from './stage.ts';

const PATIENCE_MS = 120_000;
const SAID_LENGTH = 2_000;
const OTHER = { java: 'typescript', typescript: 'java' } as const;

/** Members of both languages, each with a text service in its own language, and a client that lets them count. */
export class MixedCluster {
  readonly #cluster: JavaCluster;
  readonly #stage: Stage;
  readonly #services: Child[] = [];
  readonly #client: () => Child;
  #session: Child | undefined;
  #sum = 0;
  leaderId = -1;

  constructor(stage: Stage, languages: readonly Language[]) {
    this.#stage = stage;
    this.#cluster = new JavaCluster(stage, {
      members: languages.length,
      consensusModules: languages,
      hasWholeNodes: true,
      properties: {
        'aeron.cluster.leader.heartbeat.timeout': '5s',
        'aeron.cluster.leader.heartbeat.interval': '100ms',
        'aeron.cluster.startup.canvass.timeout': '12s',
        'aeron.cluster.session.timeout': '30s',
      },
    });
    this.#client = () => javaClusterClient(stage, this.#cluster.ingressEndpoints);
  }

  get #members(): readonly JavaMember[] {
    return this.#cluster.members;
  }

  /** The current leader, as far as the client knows. */
  #findLeader(): JavaMember {
    this.leaderId = this.#leaderOfSession();
    return this.#members[this.leaderId]!;
  }

  /** @param count the number of members that start, and are in their lists */
  start(count = this.#members.length): void {
    for (const member of this.#members.slice(0, count)) {
      member.list(this.#listOf(count));
      this.#startMember(member.id);
    }
  }

  #listOf(count: number): string {
    return this.#cluster.clusterMembers.split('|').slice(0, count).join('|');
  }

  #startMember(id: number): void {
    const member = this.#members[id]!;
    member.start();
    this.#services[id] = member.language === 'java' ? member.javaService('TextService') : member.service('text');
  }

  async #kill(id: number): Promise<void> {
    await Promise.all([this.#members[id]!.kill(), this.#services[id]!.kill()]);
  }

  /** The last output of all members and of the client. */
  describe(): string {
    const nodes = this.#members.map(({ id, node, language }) => {
      const service = this.#services[id]?.output.slice(-SAID_LENGTH);
      return `member ${id} (${language}):\n${node?.output.slice(-SAID_LENGTH)}\nits service:\n${service}`;
    });
    return [...nodes, `client:\n${this.#session?.output.slice(-SAID_LENGTH)}`].join('\n');
  }

  /** Opens a session for a new client, after all members have joined. */
  async connect(): Promise<void> {
    await Promise.all(this.#services.map((service) => service.line(/^TERM /, PATIENCE_MS)));
    await this.#openSession();
  }

  async #openSession(): Promise<void> {
    await this.#session?.kill();
    this.#session = this.#client();
    await this.#session.line(/^CONNECTED/, PATIENCE_MS);
    this.leaderId = this.#leaderOfSession();
  }

  async add(): Promise<void> {
    this.#sum++;
    this.#session!.type('add 1\n');
    await this.#session!.line(new RegExp(`^MESSAGE sum ${this.#sum}$`), PATIENCE_MS);
  }

  /** Kills the leader, waits for the next one, and restarts the killed member. */
  async replaceLeader(): Promise<void> {
    const victim = this.#findLeader();
    await this.#kill(victim.id);
    await this.#isSucceeded();
    victim.forgetOwners();
    await this.#comesBack(victim.id);
  }

  /**
   * Kills the leader so that a member of the other language succeeds it: the third member was dead for a while, lacks
   * the latest message, and cannot be elected. The former leader restarts with empty disks.
   */
  async replaceLeaderByOther(): Promise<void> {
    const victim = this.#findLeader();
    const successor = this.#members.find(({ language }) => language !== victim.language)!;
    const third = this.#members.find((member) => member !== victim && member !== successor)!;
    await this.#kill(third.id);
    await this.add();
    await this.#kill(victim.id);
    third.forgetOwners();
    this.#startMember(third.id);
    await this.#isSucceeded();
    assert.equal(this.leaderId, successor.id);
    victim.wipe();
    await this.#comesBack(victim.id);
    await this.#follows(third.id);
  }

  async #isSucceeded(): Promise<void> {
    const session = this.#session!;
    const isElsewhere = () => session.ended || this.#leaderOfSession() !== this.leaderId;
    await until('a new leader', isElsewhere, PATIENCE_MS);
    if (session.ended) {
      // During its first election, a member mistakes that for the start of the cluster, and closes sessions without a
      // message.
      await this.connect();
    } else {
      this.leaderId = this.#leaderOfSession();
    }
    await this.add();
  }

  /** The leader that the client has heard of last. */
  #leaderOfSession(): number {
    const [, id] = [...this.#session!.output.matchAll(/^(?:CONNECTED \d+ leader|LEADER) (\d)/gm)].at(-1)!;
    return Number(id);
  }

  async #comesBack(id: number): Promise<void> {
    this.#startMember(id);
    await this.#follows(id);
    await this.add();
  }

  /** Its service hears of the leader while the member still catches up. Until it has, the leader cannot do without the third one. */
  async #follows(id: number): Promise<void> {
    await this.#services[id]!.line(new RegExp(`^TERM \\d+ leader ${this.leaderId}$`), PATIENCE_MS);
    const { aeronDirectory } = this.#members[id]!;
    const hasCaughtUp = () =>
      counterOf(aeronDirectory, AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID) === ElectionState.CLOSED;
    await until(`member ${id} has caught up`, hasCaughtUp, PATIENCE_MS);
  }

  /** Hands the leadership from member 0, the only one of this package, to those of Java, which cannot hand it back. */
  async handOver(): Promise<void> {
    const own = this.#members[0]!;
    await Promise.all(this.#members.map(({ id }) => this.#follows(id)));
    if (this.#findLeader() !== own) {
      await this.replaceLeaderByOther();
    }
    await this.add();
    const session = this.#session;
    await assert.rejects(
      own.ourTool('transfer-leadership', '1'),
      /member 1 is one of Java's.* cannot be told to take over/,
    );
    const removal = this.#stage.aeron(['members', this.#cluster.clusterMembers, 'remove', '2']);
    assert.equal(await removal.exit(PATIENCE_MS), 1);
    assert.match(removal.output, /member 1 is one of Java's.* knows only the members of its options/);
    assert.match(await own.ourTool('transfer-leadership'), /member [12] leads/);
    await this.#isSucceeded();
    assert.equal(this.#session, session, 'the session stays');
    await assert.rejects(this.#findLeader().ourTool('transfer-leadership'), /A member of Java's.* cannot hand over/);
  }

  /** Adds the last member or removes it, by the steps that `aeron members` names. In the end, all must have the same sum. */
  async changeByRestarts(from: number, to: number): Promise<void> {
    const lists = { old: this.#listOf(from), new: this.#listOf(to) };
    for (const deadlineMs = Date.now() + 2 * PATIENCE_MS; ;) {
      const check = this.#stage.aeron(['members', lists.old, 'steps', lists.new]);
      const isReady = (await check.exit(PATIENCE_MS)) === 0;
      assert.match(check.output, isReady ? /^(Next|Done): /m : /^Wait: /m);
      assert(Date.now() < deadlineMs, check.output);
      if (isReady) {
        // When members that have just started elect a leader, they end all sessions.
        await this.#openSession();
        await this.add();
      }
      for (const [, verb, id, list] of check.output.matchAll(/\b(start|restart) member (\d).*? the (old|new) list/g)) {
        const member = this.#members[Number(id)]!;
        if (verb === 'restart') {
          await this.#kill(member.id);
          member.forgetOwners();
        }
        member.list(lists[list as keyof typeof lists]);
        this.#startMember(member.id);
      }
      if (/^Done: /m.test(check.output)) {
        if (to < from) {
          await this.#kill(to);
          this.#services.pop();
        }
        return this.snapshot();
      }
    }
  }

  /** Takes a snapshot, followed by one more message in the log. */
  async snapshot(): Promise<void> {
    await this.#findLeader().tool('snapshot');
    const line = new RegExp(`^SNAPSHOT sum=${this.#sum} `);
    await Promise.all(this.#services.map((service) => service.line(line, PATIENCE_MS)));
    await this.add();
  }

  async end(): Promise<void> {
    await this.#findLeader().tool('abort');
    await Promise.all(this.#services.map((service) => service.line(/^TERMINATE/, PATIENCE_MS)));
    await Promise.all(this.#services.map((service) => service.exit()));
    await Promise.all(this.#members.map((member) => member.stop()));
    await this.#session!.kill();
  }

  /** Restarts each member in the other language, with the existing files. */
  swapLanguages(): void {
    for (const member of this.#members) {
      member.language = OTHER[member.language];
      member.forgetOwners();
      // Otherwise a service that starts before the next driver would wait for the old one.
      rmSync(member.aeronDirectory, { recursive: true, force: true });
    }
  }

  /** Checks that all members have loaded the snapshot and replayed the log after it. */
  async hasRecovered(): Promise<void> {
    const from = new RegExp(`^START from sum=${this.#sum - 1} `);
    await Promise.all(this.#services.map((service) => service.line(from, PATIENCE_MS)));
  }
}
