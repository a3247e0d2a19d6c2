import assert from 'node:assert/strict';
import type { AtomicBuffer } from '../../../src/agrona/mod.ts';
import type { Image } from '../../../src/client/mod.ts';
import type { Cluster, NewLeadershipTerm } from '../../../src/cluster/mod.ts';
import { ElectionState } from '../../../src/cluster/protocol/mod.ts';
import type { AnyService, Service } from '../../../src/kit/definition/mod.ts';
import { decode } from '../../../src/kit/encoding/mod.ts';
import {
  appVersionOf,
  type ClientMessage,
  type CopyRequest,
  decodeMessage,
  type KitService,
  WHOLE_STATE,
} from '../../../src/kit/host/mod.ts';
import { SimulatedThread } from '../../../src/kit/testing/simulated-thread.ts';
import { disturb } from '../../../src/simulation/disturb.ts';
import { Draw } from '../../../src/simulation/internal.ts';
import { EarlierService } from '../host/earlier-service.ts';
import { SimulatedService } from '../simulated-service.ts';

const MILLISECOND_NS = 1_000_000;

interface Options {
  readonly memberCount?: number;
  /** Whether the members have copies of their services, as with the option `module`. */
  readonly hasCopies?: boolean;
}

/** A simulated cluster whose members can get other programs, with the application versions that `serve` gives them. */
export class UpgradedCluster {
  readonly simulated: SimulatedService;
  readonly services: KitService[] = [];
  /** What the services have reported, and why they have ended, after the id of the member. */
  readonly errors: string[] = [];
  /** The versions of the snapshots that each member has taken. */
  readonly snapshots: number[][];
  /** Called when a member has applied a message of the leader's service. */
  onMessage: ((member: number, message: ClientMessage) => void) | undefined;
  /** Decides whether a message that a service offers is lost. */
  isLost: ((message: ClientMessage | undefined) => boolean) | undefined;
  /** Whether the members keep the log in format 1. */
  isEarlierRelease = false;
  readonly #programs: Service[];
  readonly #started = new WeakSet<KitService>();
  /** The application version of each term. */
  readonly #terms = new Map<number, number>();

  constructor(program: Service, { memberCount = 3, hasCopies = false }: Options = {}) {
    this.#programs = new Array(memberCount).fill(program);
    this.snapshots = this.#programs.map(() => []);
    this.simulated = new SimulatedService(undefined, {
      seed: 5,
      memberCount,
      newService: (id, endpoints) => (this.services[id] = this.#newService(id, endpoints, hasCopies)),
      onError: (id, error) => {
        if (!/CLUSTER_EVENT/.test((error as { code?: string }).code ?? '')) {
          this.errors.push(`${id}: ${(error as Error).message}`);
        }
      },
    });
  }

  get leader(): number {
    return this.simulated.cluster.leader!.id;
  }

  get followers(): number[] {
    return this.#programs.map((_, id) => id).filter((id) => id !== this.leader);
  }

  /** The version that each member uses; 0 while it starts. */
  get versions(): number[] {
    return this.services.map((service) => (this.#started.has(service) ? service.version : 0));
  }

  stateOf(member: number): unknown {
    return (decode(this.services[member]!.replicated) as { state: unknown }).state;
  }

  /** Kills a member, and returns a function that starts it with a program. */
  kill(member: number): (program?: Service) => void {
    const { world, cluster } = this.simulated;
    const start = disturb(world, cluster, cluster.members[member]!, 'kill');
    return (program = this.#programs[member]!) => {
      this.#programs[member] = program;
      start();
    };
  }

  /** Replaces the programs of some members, one after the other; by default of all, the leader last. */
  async replace(program: Service, members = [...this.followers, this.leader]): Promise<void> {
    for (const member of members) {
      const start = this.kill(member);
      const { cluster } = this.simulated;
      await this.simulated.until(
        'another member leads',
        () => cluster.members.length === 1 || cluster.leader !== undefined,
      );
      start(program);
      await this.untilActive();
    }
  }

  untilActive(): Promise<void> {
    const { cluster } = this.simulated;
    return this.simulated.until('all members are active', () =>
      cluster.members.every(
        (member) => member.isActive && member.leadershipTermId === cluster.leader?.leadershipTermId,
      ),
    );
  }

  untilVersion(version: number): Promise<void> {
    return this.simulated.until(`version ${version}`, () => this.versions.every((each) => each === version));
  }

  untilError(pattern: RegExp): Promise<void> {
    return this.simulated.until(`${pattern} in the errors`, () => this.errors.some((text) => pattern.test(text)));
  }

  async run(ms: number): Promise<void> {
    await this.simulated.world.settleUntil(() => false, ms * MILLISECOND_NS);
  }

  /** Checks that all members have the same replicated state when they are at rest. */
  async assertAlike(): Promise<void> {
    await this.untilActive();
    // An active member may still repeat a catch-up that clashed with that of its last process.
    const { members } = this.simulated.cluster;
    await this.simulated.until('all members follow', () =>
      members.every((it) => it.electionState === ElectionState.CLOSED),
    );
    await this.run(100);
    const [first, ...others] = this.services.map(({ replicated }) => decode(replicated));
    for (const other of others) {
      assert.deepEqual(other, first);
    }
  }

  #newService(id: number, endpoints: readonly string[], hasCopies: boolean): KitService {
    const test = this;
    const program = this.#programs[id]!;
    const nowNs = () => this.simulated.world.now;
    const thread = hasCopies ? new SimulatedThread(Draw.seeded(1, 'copies'), nowNs, () => service) : undefined;
    // All members of a simulated cluster have the same options, so this stands in for their application versions.
    const service: KitService = new (class extends EarlierService {
      protected override get isEarlier(): boolean {
        return test.isEarlierRelease;
      }

      override onStart(cluster: Cluster, snapshotImage: Image | undefined): void {
        Object.defineProperty(cluster, 'context', { value: { ...cluster.context, appVersion: appVersionOf(program) } });
        const offer = cluster.offer.bind(cluster);
        cluster.offer = (buffer: AtomicBuffer, offset = 0, length = buffer.capacity) =>
          test.isLost?.(decodeMessage(buffer, offset, length)) ? 1 : offer(buffer, offset, length);
        super.onStart(cluster, snapshotImage);
        test.#started.add(this);
      }

      override onNewLeadershipTermEvent(term: NewLeadershipTerm): void {
        const appVersion = test.#terms.get(term.leadershipTermId) ?? appVersionOf(test.#programs[term.leaderMemberId]!);
        test.#terms.set(term.leadershipTermId, appVersion);
        super.onNewLeadershipTermEvent({ ...term, appVersion });
      }

      override onSessionMessage(...parameters: Parameters<KitService['onSessionMessage']>): void {
        super.onSessionMessage(...parameters);
        const [session, , buffer, offset, length] = parameters;
        if (session === undefined) {
          test.onMessage?.(id, decodeMessage(buffer, offset, length)!);
        }
      }

      override answer<Asked extends CopyRequest>(asked: Asked) {
        const answer = super.answer(asked);
        if (asked === WHOLE_STATE) {
          test.snapshots[id]!.push(this.version);
        }
        return answer;
      }
    })(program as AnyService, endpoints, thread);
    return service;
  }
}
