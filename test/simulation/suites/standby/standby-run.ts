import { AeronError, SECOND_NS } from '../../../../src/agrona/internal.ts';
import { SimulatedWorld } from '../../../../src/platform/simulated/mod.ts';
import { Draw } from '../../../../src/simulation/draw.ts';
import { InvariantError } from '../../../../src/simulation/invariant-error.ts';
import { ARCHIVE_DIRECTORY } from '../../../../src/simulation/member-components.ts';
import { SimulatedCluster } from '../../../../src/simulation/simulated-cluster.ts';
import type { SimulatedMember } from '../../../../src/simulation/simulated-member.ts';
import { Story } from '../../../../src/simulation/story.ts';
import { LogJournal } from '../cluster/log-journal.ts';
import { RegisterService } from '../cluster/register-service.ts';
import type { SuiteOptions } from '../suite.ts';
import { onHost, SimulatedStandby, snapshotsOn } from './simulated-standby.ts';
import type { StandbyScenario, Step } from './standby-scenario.ts';
import { stepUntil } from './step-until.ts';
import { Writer } from './writer.ts';

const PATIENCE_NS = 60 * SECOND_NS;
const ADDRESSES = ['10.0.0.1', '10.0.0.2', '10.0.0.3'];
const HOSTS = ['member-0', 'member-1', 'member-2'];
/** Longer than a term buffer, so that copying a snapshot takes several steps. */
const STATE_LENGTH = 100_000;

/** Plays a scenario. The services of members and standby report to one journal, which finds any difference between them. */
export class StandbyRun {
  readonly world: SimulatedWorld;
  readonly story: Story;
  readonly #scenario: StandbyScenario;
  readonly #journal = new LogJournal((message) => this.#fail(message));
  readonly #services = new Map<string, RegisterService>();
  readonly #standby: SimulatedStandby;
  #cluster!: SimulatedCluster;
  #failure: string | undefined;

  constructor(scenario: StandbyScenario, options: SuiteOptions) {
    this.world = new SimulatedWorld({
      seed: scenario.seed,
      cycleNs: 200_000,
      idleNs: 5_000_000,
      ...options,
    });
    this.story = new Story(() => this.world.now);
    this.#scenario = scenario;
    this.#standby = new SimulatedStandby(this.world);
  }

  get deliveredMessages(): number {
    return this.#journal.length;
  }

  play(): void {
    const { latencyNs, seed, steps } = this.#scenario;
    this.#cluster = SimulatedCluster.launch(this.world, {
      newService: (id) => this.#newService(HOSTS[id]!),
      fileSyncLevel: 1,
      variables: { AERON_TIMEOUTS: 'local-network' },
      consensusModule: { acceptStandbySnapshots: true, purgeLog: true, purgeStorageSpaceThreshold: 0 },
    });
    for (const host of HOSTS) {
      this.world.link(host, 'standby').set({ latencyNs });
      this.world.link('standby', host).set({ latencyNs });
    }
    const writer = new Writer(this.world, this.#cluster.ingressEndpoints, Draw.seeded(seed, 'writer'));
    this.#until('the first messages', () => writer.sent > 10);
    this.#startStandby();
    for (const step of steps) {
      this.#run(step.afterNs);
      this.story.tell(step.kind);
      this.story.visit(`step: ${step.kind}`);
      this.#take(step);
    }
    this.#checkLastSnapshot();
    writer.isWriting = false;
    this.#until('all timers and messages', () => HOSTS.every((host) => this.#services.get(host)!.pending.length === 0));
    this.#awaitStandby();
    this.#checkFiles();
    this.#takeOver();
  }

  #take({ forNs, kind, operations, snapshots }: Step): void {
    const standby = this.#standby;
    const { members } = this.#cluster;
    const leader = this.#until('a leader', () => this.#cluster.leader);
    const victim = kind.endsWith('source') ? members[standby.sourceId ?? leader.id]! : leader;
    const meanwhile = () => {
      for (let i = 0; i <= snapshots; i++) {
        stepUntil(this.world, () => false, forNs / (snapshots + 1));
        i < snapshots && members.findLast((member) => member.isLeader)?.takeSnapshot();
      }
    };
    if (kind === 'snapshot' || kind === 'standby snapshot') {
      leader.request(kind === 'snapshot' ? 'SNAPSHOT' : 'STANDBY_SNAPSHOT');
    } else if (kind === 'kill standby' || kind === 'crash standby') {
      leader.takeSnapshot();
      standby.killAfter(operations);
      stepUntil(this.world, () => !standby.isRunning, 5 * SECOND_NS);
      standby.kill();
      kind === 'crash standby' && standby.host.crash();
      meanwhile();
      this.#startStandby();
    } else if (kind === 'kill source' || kind === 'kill leader') {
      victim.kill();
      meanwhile();
      this.#restart(victim);
    } else if (kind === 'loss') {
      for (const host of HOSTS) {
        this.world.link(host, 'standby').set({ loss: 0.2 });
      }
      meanwhile();
      this.world.setLinks({ loss: 0 });
    } else {
      // The standby and the writer still reach a member that is cut off.
      const host = kind === 'cut off standby' ? 'standby' : victim.host.name;
      this.world.partition(
        [host],
        HOSTS.filter((other) => other !== host),
      );
      meanwhile();
      this.world.heal();
    }
  }

  /** Everybody must get a last snapshot. If the standby has taken it, the members must continue from it. */
  #checkLastSnapshot(): void {
    const { members } = this.#cluster;
    this.#awaitStandby();
    this.#run(2 * SECOND_NS);
    const before = this.#journal.endPosition;
    const request = this.#scenario.hasService ? 'STANDBY_SNAPSHOT' : 'SNAPSHOT';
    this.#until('the request for a snapshot', () => this.#cluster.leader?.request(request));
    const hosts = [this.#standby.host, ...members.map(({ host }) => host)];
    this.#until('the last snapshot everywhere', () => hosts.every((host) => (snapshotsOn(host).at(-1) ?? 0) > before));
    if (this.#scenario.hasService) {
      // All of them, because only the timers and messages of the next leader show.
      for (const member of members) {
        member.kill();
      }
      for (const member of members) {
        this.#restart(member);
      }
      this.story.visit('event: members load its snapshot');
      this.#until('a leader', () => this.#cluster.leader);
    }
  }

  #awaitStandby(): void {
    const end = this.#journal.endPosition;
    const applied = () => this.#services.get('standby')?.logPosition ?? end;
    this.#until(`the standby at position ${end}`, () => this.#standby.position >= end && applied() >= end);
  }

  #checkFiles(): void {
    const { host } = this.#standby;
    const { snapshotsKept } = this.#scenario;
    const count = snapshotsOn(host).length;
    const names = onHost(host, ({ files }) => files.list(ARCHIVE_DIRECTORY)).filter((name) => name.endsWith('.rec'));
    const recordings = new Set(names.map((name) => name.split('-')[0])).size;
    if (recordings !== 1 + 2 * count || (snapshotsKept > 0 && count > snapshotsKept)) {
      throw new InvariantError(`the standby has ${recordings} recordings for its log and ${count} snapshots`);
    }
  }

  /** The members are lost. A member on the files of the standby must have everything that the standby has reported. */
  #takeOver(): void {
    const { host, position } = this.#standby;
    const end = Math.min(position, this.#journal.endPosition);
    for (const member of this.#cluster.members) {
      member.kill();
    }
    this.#standby.kill();
    host.crash();
    this.story.tell(`the standby becomes a cluster at position ${end}`);
    const observer = this.#journal.observerOf('successor');
    const successor = new RegisterService(
      { ...observer, onTerm: () => {}, onApplied: (at, ...entry) => at <= end && observer.onApplied(at, ...entry) },
      1,
      STATE_LENGTH,
    );
    const member = this.#standby.asMember;
    member.removeMarkFiles();
    member.start([successor]);
    stepUntil(this.world, () => member.isLeader && successor.logPosition > end, PATIENCE_NS);
    if (this.#failure !== undefined || successor.logPosition <= end) {
      throw new InvariantError(this.#failure ?? `the files of the standby start no cluster: ${member.describe()}`);
    }
  }

  #newService(host: string): RegisterService {
    const service = new RegisterService(this.#journal.observerOf(host), 1, STATE_LENGTH);
    this.#services.set(host, service);
    return service;
  }

  #startStandby(): void {
    const { hasService, initialReplayStart, snapshotsKept, sourceType } = this.#scenario;
    const services = hasService ? [this.#newService('standby')] : [];
    this.story.tell('the standby starts');
    this.#standby.start(ADDRESSES, services, { initialReplayStart, snapshotsKept, sourceType, logger: this.#onLogged });
  }

  #restart(member: SimulatedMember): void {
    member.kill();
    member.removeMarkFiles();
    this.story.tell(`member ${member.id} starts`);
    this.#cluster.start(member.id);
  }

  readonly #onLogged = (text: string): void => {
    this.story.tell(text);
    if (text.includes('begins again')) {
      this.story.visit('event: begins again');
    }
  };

  #run(durationNs: number): void {
    const endNs = this.world.now + durationNs;
    this.#until('time', () => this.world.now >= endNs);
  }

  /** Runs the world until there is a result. Meanwhile, restarts whatever has ended in order to copy a snapshot. */
  #until<T>(what: string, result: () => T | undefined | false): T {
    for (
      const endNs = this.world.now + PATIENCE_NS;
      this.world.now < endNs;
      stepUntil(this.world, () => false, SECOND_NS / 20)
    ) {
      this.#supervise();
      const found = result();
      if (found !== undefined && found !== false) {
        return found;
      }
    }
    throw new InvariantError(`waited in vain for ${what}; the standby is at ${this.#standby.position}`);
  }

  #supervise(): void {
    for (const error of this.#standby.errors.splice(0)) {
      this.story.tell(`standby: ${error.message}`);
      if (AeronError.is(error.cause) && error.cause.code === 'STANDBY_BEHIND') {
        this.#startStandby();
      } else if (
        error.code === 'AGENT_TERMINATION' ||
        error.code === 'SNAPSHOT_FAILED' ||
        error.code === 'UNEXPECTED'
      ) {
        this.#fail(`the standby has failed: ${error.message}`);
      }
    }
    if (this.#failure !== undefined) {
      throw new InvariantError(this.#failure);
    }
    for (const member of this.#cluster.members.filter(({ isRunning }) => !isRunning)) {
      this.#restart(member);
    }
  }

  #fail(message: string): void {
    this.#failure ??= message;
  }
}
