import { AeronError, MILLISECOND_NS, messageOf } from '../../src/agrona/internal.ts';
import { CallError, Rejection } from '../../src/kit/definition/mod.ts';
import { show } from '../../src/kit/encoding/mod.ts';
import { CLIENTS_ADDRESS, SimulatedClient } from '../../src/kit/testing/simulated-client.ts';
import { restart } from '../../src/simulation/disturb.ts';
import {
  Draw,
  SimulatedCluster,
  SimulatedMediaDriver,
  SimulatedWorld,
  type TraceEvent,
} from '../../src/simulation/internal.ts';
import { type Answer, emptyReport, type Note, type Report, type Scene } from '../report.ts';
import { type Action, CLIENT, nameOf, type Story, TICK_MS } from '../story.ts';
import { MAX_LATENCY_MS, Network } from './network.ts';
import { compile, problemOf, type UserCode } from './user-code.ts';
import { ShownService, WatchedMember } from './watched-member.ts';

/** The time between two runs of the workload. */
const WORKLOAD_INTERVAL_MS = 250;
/** The maximum number of runs of the workload that wait for answers. */
const MAX_WAITING = 4;
/** How many times pending promises continue after each step of the world: more often than any chain of them needs. */
const MICROTASK_TURNS = 40;

/**
 * A story as it runs: the members of `SimulatedCluster` with the kit's service, and a client of the kit. It advances in
 * ticks, and the same story gives the same run however many ticks its caller asks for at a time.
 */
export class StoryRun {
  /** The end of the last tick. */
  timeMs = 0;
  readonly #world: SimulatedWorld;
  readonly #network: Network;
  readonly #cluster: SimulatedCluster;
  readonly #services: ShownService[] = [];
  readonly #members: readonly WatchedMember[];
  #report = emptyReport();
  #scene: Scene | undefined;
  #callCount = 0;
  #hasProblem = false;

  /**
   * @param script the source of the story after `stripTypes`
   * @throws the errors of the script
   */
  constructor({ seed, members }: Story, script: string, onTrace?: (event: TraceEvent) => void) {
    const load = compile(script);
    const code = load();
    this.#world = new SimulatedWorld({
      seed,
      links: { latencyNs: MAX_LATENCY_MS * MILLISECOND_NS },
      // A machine to which nothing is sent has one turn per tick. More would only make the way to a moment longer.
      idleNs: TICK_MS * MILLISECOND_NS,
      onTrace: (event) => {
        onTrace?.(event);
        // The members start before there is a network to watch, and send nothing that the page shows until then.
        const message = this.#network?.messageOf(event);
        if (message !== undefined) {
          this.#report.messages.push(message);
        }
      },
    });
    this.#cluster = SimulatedCluster.launch(this.#world, {
      memberCount: members,
      newService: (id) => (this.#services[id] = new ShownService(load().service)),
      // Heartbeats are rarer than by default, so that the eye can follow each.
      consensusModule: {
        leaderHeartbeatIntervalNs: 100 * MILLISECOND_NS,
        electionStatusIntervalNs: 50 * MILLISECOND_NS,
        electionTimeoutNs: 200 * MILLISECOND_NS,
      },
      variables: { AERON_TIMEOUTS: 'local-network', AERON_CLUSTER_SERVICE_DETERMINISM_GUARD: 'true' },
      onError: (_id, _component, error) => {
        if (AeronError.is(error) && error.code === 'HANDLER_FAILED') {
          this.#complain(error);
        }
      },
    });
    this.#members = this.#cluster.members.map((member) => new WatchedMember(member));
    const host = this.#world.host('client', { addresses: [CLIENTS_ADDRESS] });
    const hosts = new Map([...this.#cluster.members.map(({ id, host }) => [id, host] as const), [CLIENT, host]]);
    this.#network = new Network(this.#world, hosts);
    const driver = SimulatedMediaDriver.launch(host, { timeouts: 'local-network' });
    const client = new SimulatedClient(this.#world, this.#cluster, driver, 1, () => {});
    this.#work(code, this.#watched(client.open(code.service), code), Draw.seeded(seed, 'workload'));
    this.#look();
  }

  /** Takes those of the actions that are due now, and runs the world until the next tick. */
  async tick(actions: readonly Action[]): Promise<void> {
    // The promises of the client's start would otherwise continue earlier for a caller that waits before the first tick.
    await settle();
    for (const action of actions.filter(({ atMs }) => atMs === this.timeMs)) {
      this.#survive(() => this.#take(action));
    }
    this.timeMs += TICK_MS;
    const endNs = this.timeMs * MILLISECOND_NS;
    // A step ends at the next event.
    this.#world.after(Math.max(0, endNs - this.#world.now), () => {});
    while (this.#world.now < endNs) {
      this.#survive(() => this.#world.step());
      await settle();
    }
    this.#look();
  }

  /** Returns what has happened since the last call. */
  takeReport(): Report {
    const report = this.#report;
    this.#report = emptyReport();
    return report;
  }

  #take(action: Action): void {
    if ('link' in action) {
      const { verb, link } = action;
      this.#network.set(link, verb === 'mend' ? 'fine' : verb);
      const what = { cut: 'is cut', slow: 'is slow', mend: 'is mended' }[verb];
      this.#note(verb === 'mend' ? 'repair' : 'harm', `The link between ${link.map(nameOf).join(' and ')} ${what}.`);
      return;
    }
    const member = this.#cluster.members[action.member]!;
    const name = `Member ${member.id}${member.isLeader ? ', the leader,' : ''}`;
    const { isRunning, isBusy: isPaused } = member;
    if (action.verb === 'kill' && (isRunning || isPaused)) {
      this.#note('harm', `${name} is killed.`);
      member.kill();
    } else if (action.verb === 'restart' && !isRunning && !isPaused) {
      this.#note('repair', `${name} starts again, from its files.`);
      member.kill();
      restart(this.#cluster, member);
    } else if (action.verb === 'pause' && isRunning) {
      this.#note('harm', `${name} is paused.`);
      member.pause();
    } else if (action.verb === 'resume' && isPaused) {
      this.#note('repair', `${name} continues.`);
      member.resume();
    }
  }

  /** An uncaught error ends its process, as on a real machine, and the others continue. */
  #survive(step: () => void): void {
    try {
      step();
    } catch (error) {
      this.#note('news', `A process has ended with an error: ${messageOf(error)}`);
    }
  }

  #look(): void {
    const members = this.#members.map((member, id) => member.look(this.#services[id]!));
    const links = this.#network.conditions;
    const before = this.#scene;
    if (links !== before?.links || members.some((member, id) => member !== before.members[id])) {
      this.#scene = { timeMs: this.timeMs, members, links };
      this.#report.scenes.push(this.#scene);
    }
    members.forEach(({ role, log }, id) => {
      const earlier = before?.members[id];
      if (earlier === undefined || earlier.role === 'paused') {
        return;
      }
      if (role === 'leader' && earlier.role !== 'leader') {
        this.#note('leader', `Member ${id} leads, in term ${this.#cluster.members[id]!.leadershipTermId}.`);
      } else if (earlier.role === 'leader' && !['leader', 'dead', 'paused'].includes(role)) {
        this.#note('news', `Member ${id} no longer leads.`);
      }
      if (log.length < earlier.log.length) {
        this.#note('news', `Member ${id} drops entries that were never committed.`);
      }
    });
    this.#report.hashes.push(this.#world.traceHash);
  }

  #work({ workload }: UserCode, client: object, draw: Draw): void {
    let waiting = 0;
    const step = async () => {
      waiting++;
      try {
        await workload(client, draw);
      } catch (error) {
        // The list of calls shows these.
        if (!Rejection.is(error) && !(error instanceof CallError)) {
          this.#complain(error);
        }
      }
      waiting--;
    };
    const next = () => {
      this.#world.after(WORKLOAD_INTERVAL_MS * MILLISECOND_NS, next);
      if (waiting < MAX_WAITING) {
        void step();
      }
    };
    this.#world.after(WORKLOAD_INTERVAL_MS * MILLISECOND_NS, next);
  }

  /** Returns a client that reports its calls and their answers. */
  #watched(client: object, { service }: UserCode): object {
    const methods = { ...client } as Record<string, (input?: unknown, options?: unknown) => Promise<unknown>>;
    for (const name of [...Object.keys(service.commands), ...Object.keys(service.queries)]) {
      const method = methods[name]!;
      methods[name] = (input, options) => {
        const result = method(input, options);
        const call = this.#callCount++;
        this.#report.calls.push({ timeMs: this.#nowMs, text: `${name}(${input === undefined ? '' : show(input)})` });
        const answer = (kind: Answer['kind'], text: string) =>
          this.#report.answers.push({ timeMs: this.#nowMs, call, kind, text });
        result.then(
          (value) => answer('result', value === undefined ? 'done' : show(value)),
          (error) => answer(Rejection.is(error) ? 'rejection' : 'error', String(error.code)),
        );
        return result;
      };
    }
    return methods;
  }

  get #nowMs(): number {
    return this.#world.now / MILLISECOND_NS;
  }

  #note(kind: Note['kind'], text: string): void {
    this.#report.notes.push({ timeMs: this.timeMs, kind, text });
  }

  /** Reports the first error of the edited code; it usually repeats with each call. */
  #complain(error: unknown): void {
    if (!this.#hasProblem) {
      this.#hasProblem = true;
      this.#report.problems.push({ timeMs: this.#nowMs, ...problemOf(error) });
    }
  }
}

async function settle(): Promise<void> {
  for (let turn = 0; turn < MICROTASK_TURNS; turn++) {
    await undefined;
  }
}
