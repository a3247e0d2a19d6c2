import { AtomicBuffer, MILLISECOND_NS, SECOND_NS } from '../../../../src/agrona/internal.ts';
import { AeronCluster } from '../../../../src/cluster/mod.ts';
import type { SimulatedProcess } from '../../../../src/platform/simulated/mod.ts';
import type { Draw } from '../../../../src/simulation/draw.ts';
import { SimulatedMediaDriver } from '../../../../src/simulation/simulated-media-driver.ts';
import { BULK_MARK, BulkJob } from './bulk-job.ts';
import type { ClusterStage } from './cluster-stage.ts';
import { EMPTY, type RegisterInput, type RegisterOperation } from './register-model.ts';
import { toInput } from './register-service.ts';
import { type ClusterClientScenario, REQUEST_KINDS } from './scenario.ts';

/** How long the client waits for an answer before it sends the next request. */
const ANSWER_TIMEOUT_NS = 4 * SECOND_NS;
/** How long the client tries to send a request. */
const SEND_TIMEOUT_NS = 2 * SECOND_NS;
const RETRY_NS = 200 * MILLISECOND_NS;
const KEEP_ALIVE_NS = SECOND_NS;
/** The maximum time between two duty cycles, because the Aeron client has its own timers. */
const LONGEST_SLEEP_NS = 10 * MILLISECOND_NS;
const EGRESS_PORT = 9900;
const MAX_DELAY_MS = 8000;
/** An eighth of a term of 64 KiB is the maximum length of a message. */
const MAX_PADDING_LENGTH = 7000;

interface Question {
  readonly id: string;
  readonly words: readonly string[];
  readonly invokedNs: number;
  readonly deadlineNs: number;
  isSent: boolean;
}

type Connecting = ReturnType<typeof AeronCluster.asyncConnect>;

/** A client that sends one request at a time and records the answers. It never repeats a request. */
export class ClusterClientProgram {
  readonly scenario: ClusterClientScenario;
  /** Completed requests for registers. */
  readonly history: RegisterOperation[] = [];
  /** The ids of all answered requests. */
  readonly acknowledged: string[] = [];
  /** The number of sessions that the cluster has closed, or could not continue. */
  lostSessions = 0;
  /** Whether the client should ask the cluster for a snapshot. */
  wantsSnapshot = false;
  thinkNs: number;
  /** The longest time from the end of a pause to the next answer, including lost requests and connects. */
  longestWaitNs: number = 0;
  /** While it runs, the client sends no other requests. */
  readonly bulkJob: BulkJob | undefined;
  readonly #stage: ClusterStage;
  readonly #draw: Draw;
  readonly #driver: SimulatedMediaDriver;
  readonly #timeouts: 'upstream' | 'local-network';
  #process: SimulatedProcess | undefined;
  #connecting: Connecting | undefined;
  #cluster: AeronCluster | undefined;
  #question: Question | undefined;
  #lastValue: string = EMPTY;
  /** Whether a service is about to close this session. */
  #isLeaving = false;
  /** The number of services that have answered the last answered request. */
  #answers = 0;
  #nextId = 1;
  #nextAtNs = 0;
  #nextKeepAliveNs = 0;
  #waitingSinceNs: number = 0;

  constructor(stage: ClusterStage, scenario: ClusterClientScenario, draw: Draw) {
    this.#stage = stage;
    this.scenario = scenario;
    this.#draw = draw;
    this.thinkNs = scenario.thinkNs;
    this.bulkJob = scenario.bulk && new BulkJob(scenario.name, scenario.bulk);
    const host = stage.world.host(scenario.name, { addresses: [scenario.address] });
    this.#timeouts = stage.scenario.timeouts === undefined ? 'local-network' : 'upstream';
    this.#driver = SimulatedMediaDriver.launch(host, { timeouts: this.#timeouts });
  }

  /** Whether the client has a session that is not about to be closed, and is connected to the leader of this term. */
  hasSessionIn(leadershipTermId: number | undefined): boolean {
    const cluster = this.#cluster;
    return cluster?.state === 'CONNECTED' && cluster.leadershipTermId === leadershipTermId && !this.#isLeaving;
  }

  get isAsking(): boolean {
    return this.#question !== undefined;
  }

  start(): void {
    const client = this.#driver.host.process(this.scenario.name);
    this.#process = client;
    client.run(
      () => this.#dutyCycle(client),
      () => this.#nextDeadlineNs() - this.#stage.world.now,
    );
  }

  /** Restarts the client at once, with a new session. Its last request remains unanswered. */
  killAndRestart(): void {
    this.#process?.kill();
    this.#giveUp();
    this.#cluster = undefined;
    this.#connecting = undefined;
    this.start();
  }

  /** Pauses the client, which then reads nothing. Returns a function that resumes it, unless it has been killed. */
  pause(): () => void {
    const client = this.#process;
    client?.pause();
    return () => {
      if (client?.isAlive) {
        client.resume();
      }
    };
  }

  end(): void {
    this.#giveUp();
    this.#process?.kill();
    this.#driver.close();
  }

  /** The time at which the client has to act even if no message has arrived. */
  #nextDeadlineNs(): number {
    const { now } = this.#stage.world;
    const question = this.#question;
    if (this.#cluster !== undefined && this.bulkJob?.isRunning) {
      return now + LONGEST_SLEEP_NS;
    }
    if (this.#cluster === undefined || question?.isSent === false) {
      return now;
    }
    const nextQuestionNs = this.#stage.isEnding ? Number.POSITIVE_INFINITY : this.#nextAtNs;
    return Math.min(now + LONGEST_SLEEP_NS, this.#nextKeepAliveNs, question?.deadlineNs ?? nextQuestionNs);
  }

  #dutyCycle(client: SimulatedProcess): number {
    const { now } = this.#stage.world;
    if (this.#cluster === undefined) {
      return now >= this.#nextAtNs ? this.#connect(client, now) : 0;
    }
    const cluster = this.#cluster;
    let work = cluster.pollEgress();
    if (cluster.isClosed) {
      this.#stage.story.tell(`${this.scenario.name} lost its session ${cluster.clusterSessionId}`);
      this.lostSessions++;
      this.#cluster = undefined;
      this.#giveUp();
      this.#nextAtNs = now + RETRY_NS;
      return 1;
    }
    if (this.wantsSnapshot && cluster.sendAdminRequestToTakeASnapshot(BigInt(now))) {
      this.wantsSnapshot = false;
      this.#stage.story.visit('request: snapshot');
      work++;
    }
    if (now >= this.#nextKeepAliveNs && cluster.sendKeepAlive()) {
      this.#nextKeepAliveNs = now + KEEP_ALIVE_NS;
      work++;
    }
    return work + (this.bulkJob?.isRunning ? this.bulkJob.send(cluster, now) : this.#ask(cluster, now));
  }

  #connect(client: SimulatedProcess, now: number): number {
    try {
      this.#connecting ??= AeronCluster.asyncConnect({
        platform: client.platform,
        timeouts: this.#timeouts,
        aeronDirectoryName: this.#driver.aeronDirectoryName,
        clientName: this.scenario.name,
        ingressChannel: 'aeron:udp?term-length=64k',
        ingressEndpoints: this.#stage.ingressEndpoints,
        egressChannel: `aeron:udp?endpoint=${this.scenario.address}:${EGRESS_PORT}|term-length=64k`,
        egressListener: {
          onMessage: (_sessionId, _timestamp, buffer, offset, length) =>
            this.#onAnswer(buffer.getStringWithoutLength(offset, length)),
          onNewLeader: () => this.#onNewLeader(),
        },
        errorHandler: (error) => this.#stage.story.tell(`${this.scenario.name}: ${error}`),
      });
      this.#cluster = this.#connecting.poll();
    } catch (error) {
      this.#stage.story.tell(`${this.scenario.name} cannot connect: ${(error as Error).message.slice(0, 120)}`);
      this.#connecting?.close();
      this.#connecting = undefined;
      this.#nextAtNs = now + RETRY_NS;
      return 1;
    }
    if (this.#cluster === undefined) {
      return 0;
    }
    this.#connecting = undefined;
    this.#isLeaving = false;
    this.#nextAtNs = now;
    this.#stage.story.tell(
      `${this.scenario.name} has session ${this.#cluster.clusterSessionId} with leader ${this.#cluster.leaderMemberId}`,
    );
    return 1;
  }

  #ask(cluster: AeronCluster, now: number): number {
    if (this.#question === undefined) {
      if (now < this.#nextAtNs || this.#stage.isEnding) {
        return 0;
      }
      if (this.#draw.chance(this.#stage.scenario.goodbyes)) {
        return this.#sayGoodbye(cluster);
      }
      this.#question = this.#newQuestion(now);
    }
    const question = this.#question;
    if (!question.isSent) {
      question.isSent = cluster.offer(AtomicBuffer.ofString(`${question.id} ${question.words.join(' ')}`)) > 0;
      if (question.isSent) {
        this.#stage.story.visit(`request: ${question.words[0]}`);
        this.#stage.onEdge('COMMIT', cluster.leaderMemberId);
        return 1;
      }
      if (now > question.invokedNs + SEND_TIMEOUT_NS) {
        this.#question = undefined;
      }
      return 0;
    }
    if (now > question.deadlineNs) {
      this.#giveUp();
    }
    return 0;
  }

  /** Closes the session gracefully. The next one is opened at once. */
  #sayGoodbye(cluster: AeronCluster): number {
    this.#stage.story.visit('request: goodbye');
    cluster.close();
    this.#cluster = undefined;
    return 1;
  }

  #newQuestion(now: number): Question {
    const id = `${this.scenario.name}#${this.#nextId++}`;
    const words = this.#drawWords(id);
    const isLong = this.#draw.chance(this.#stage.scenario.longQuestions);
    const padding = isLong ? ['x'.repeat(this.#draw.between(1000, MAX_PADDING_LENGTH))] : [];
    const deadlineNs = now + ANSWER_TIMEOUT_NS;
    return { id, words: [...words, ...padding], invokedNs: now, deadlineNs, isSent: false };
  }

  #drawWords(id: string): readonly string[] {
    const draw = this.#draw;
    const key = draw.pick(this.#stage.keys);
    const value = id.replace('#', '_');
    const request = REQUEST_KINDS.find((kind) => draw.chance(this.#stage.scenario.requests[kind]));
    if (request !== undefined) {
      return request === 'later' ? [request, String(draw.magnitude(1, MAX_DELAY_MS))] : [request];
    }
    if (draw.chance(0.4)) {
      return ['get', key];
    }
    return draw.chance(0.5) ? ['put', key, value] : ['swap', key, this.#lastValue, value];
  }

  /** Where failovers are timed, the client must not wait for a request that was lost with the old leader. */
  #onNewLeader(): void {
    if (this.#stage.scenario.overload !== undefined) {
      this.#giveUp();
    }
  }

  #onAnswer(text: string): void {
    const [id, output] = text.split(' ') as [string, string];
    if (id.includes(BULK_MARK)) {
      this.bulkJob!.onAnswer(id);
      this.acknowledged.push(id);
      return;
    }
    const question = this.#question;
    if (question?.id !== id) {
      this.#checkLateAnswer(id);
      return;
    }
    this.#answers = 1;
    this.#isLeaving = question.words[0] === 'leave';
    this.#question = undefined;
    const { now } = this.#stage.world;
    this.longestWaitNs = Math.max(this.longestWaitNs, now - this.#waitingSinceNs);
    this.#nextAtNs = now + this.thinkNs;
    this.#waitingSinceNs = this.#nextAtNs;
    this.acknowledged.push(id);
    if (output !== 'ok') {
      this.#lastValue = output;
      this.#remember(question, output);
    }
  }

  /** Checks that the answer comes from one of the services, each of which answers a request once. */
  #checkLateAnswer(id: string): void {
    if (id === this.acknowledged.at(-1) && ++this.#answers > this.#stage.scenario.serviceCount) {
      this.#stage.fail(`${id} was answered ${this.#answers} times, by ${this.#stage.scenario.serviceCount} service(s)`);
    }
  }

  /** Ends the current request without an answer. Whether it took effect is unknown. */
  #giveUp(): void {
    const question = this.#question;
    this.#question = undefined;
    if (question?.isSent) {
      this.#remember(question, undefined);
    }
  }

  #remember({ words, invokedNs }: Question, output: string | undefined): void {
    const [kind, ...rest] = words as [string, ...string[]];
    if (REQUEST_KINDS.some((request) => request === kind)) {
      return;
    }
    const input: RegisterInput = toInput(kind, rest);
    const returnedNs = output === undefined ? Infinity : this.#stage.world.now;
    this.history.push({ client: this.scenario.name, input, output, invokedNs, returnedNs });
  }
}
