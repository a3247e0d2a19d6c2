import { MILLISECOND_NS } from '../../src/agrona/internal.ts';
import { Draw, type SimulatedHost, type SimulatedWorld, type TraceEvent } from '../../src/simulation/internal.ts';
import type { LinkCondition, Message } from '../report.ts';
import { type Link, linksOf } from '../story.ts';
import { contentOf } from './datagrams.ts';

/** The machines are far apart, so that one can see messages travel. The seed draws the latency of each link. */
const MIN_LATENCY_MS = 20;
export const MAX_LATENCY_MS = 30;
const SLOW_FACTOR = 8;

/** The links between the machines of a story, and the messages on them. */
export class Network {
  /** The conditions in the order of `linksOf`. Each change makes a new array. */
  conditions: readonly LinkCondition[];
  readonly #world: SimulatedWorld;
  readonly #hosts: ReadonlyMap<number, SimulatedHost>;
  readonly #links: readonly Link[];
  readonly #latenciesMs: readonly number[];
  /** The numbers of the machines, by their addresses. */
  readonly #machines = new Map<string | undefined, number>();
  /** The time at which the last datagram arrives, by sender and receiver. A datagram never overtakes another. */
  readonly #arrivalsNs = new Map<string, number>();

  /** @param hosts the members and the client, by their numbers */
  constructor(world: SimulatedWorld, hosts: ReadonlyMap<number, SimulatedHost>) {
    const draw = Draw.seeded(world.seed, 'latencies');
    this.#world = world;
    this.#hosts = hosts;
    this.#links = linksOf(hosts.size - 1);
    this.#latenciesMs = this.#links.map(() => draw.between(MIN_LATENCY_MS, MAX_LATENCY_MS));
    this.conditions = this.#links.map(() => 'fine');
    for (const link of this.#links) {
      this.set(link, 'fine');
    }
    for (const [machine, host] of hosts) {
      this.#machines.set(host.network.interfaces.find(({ isLoopback }) => !isLoopback)?.address.host, machine);
    }
  }

  set([a, b]: Link, condition: LinkCondition): void {
    const index = this.#links.findIndex((link) => link[0] === a && link[1] === b);
    const latencyNs = this.#latenciesMs[index]! * (condition === 'slow' ? SLOW_FACTOR : 1) * MILLISECOND_NS;
    for (const direction of [this.#direction(a, b), this.#direction(b, a)]) {
      direction.set({ latencyNs, isDown: condition === 'cut' });
    }
    this.conditions = this.conditions.with(index, condition);
  }

  /** The message that an event of the world sends from one machine to another, if the page shows it. */
  messageOf({ timeNs, kind, detail, bytes }: TraceEvent): Message | undefined {
    if (kind !== 'send') {
      return undefined;
    }
    const [, source, target] = /^([\d.]+):\d+ > ([\d.]+):/.exec(detail) ?? [];
    const [from, to] = [this.#machines.get(source), this.#machines.get(target)];
    if (from === undefined || to === undefined || from === to) {
      return undefined;
    }
    const { latencyNs, isDown } = this.#direction(from, to).faults;
    let arrivalNs = timeNs + latencyNs;
    if (!isDown) {
      arrivalNs = Math.max(arrivalNs, this.#arrivalsNs.get(`${from}>${to}`) ?? 0);
      this.#arrivalsNs.set(`${from}>${to}`, arrivalNs);
    }
    const content = contentOf(bytes!, from, to);
    const durationMs = (arrivalNs - timeNs) / MILLISECOND_NS;
    return content && { timeMs: timeNs / MILLISECOND_NS, from, to, ...content, durationMs, isLost: isDown };
  }

  #direction(from: number, to: number): ReturnType<SimulatedWorld['link']> {
    return this.#world.link(this.#hosts.get(from)!.name, this.#hosts.get(to)!.name);
  }
}
