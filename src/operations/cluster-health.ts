import { setTimeout } from 'node:timers/promises';
import { NULL_POSITION, type Procedure, printable, SECOND_NS } from '../agrona/internal.ts';
import { type BackupOffer, findSource, keyAdvice, MemberArchive } from '../cluster/admin/mod.ts';
import { MAX_READY_BACKLOG_MS } from '../cluster/protocol/mod.ts';
import { callerOf } from '../kit/client/mod.ts';
import { connect, type Service } from '../kit/mod.ts';
import { AeronError } from '../platform/mod.ts';
import { type AdminOptions, type Connection, openConnection, parseAddresses } from './connection.ts';

const ANSWER_TIMEOUT_NS = 5 * SECOND_NS;
const FACTS_TIMEOUT_MS = 10_000;
const POLL_MS = 50;
/** A member has caught up if it lags by no more than this number of polls: about a second. */
const MAX_ROUNDS = 20;

/** What a member says about itself, and the position up to which it has recorded the log. */
type Answer = BackupOffer & { readonly endpoint: string; readonly position: number };

/** The leader of a cluster whose members have all caught up, or a sentence that says what is wrong. */
export type Health = { readonly leaderMemberId: number; readonly problem?: undefined } | { readonly problem: string };

/** The members as the cluster lists them, each with the address for clients. The list is empty if none answers. */
export interface Survey {
  readonly members: readonly { readonly id: number; readonly address: string; readonly answers: boolean }[];
  readonly leaderMemberId?: number;
  /** Undefined if the required members answer, and all that answer have caught up with one leader. */
  readonly problem?: string;
}

/** Asks the members of a cluster how far they have the log. */
export class ClusterHealth implements AsyncDisposable {
  /** The consensus endpoints of all members by id, once one has answered. Those that the user has given are preferred. */
  members = new Map<number, string>();
  /** Whether a member has said that it runs a `ClusteredService`, which would apply the questions of a kit client as messages. */
  isPlain: boolean = false;
  readonly #connection: Connection;
  readonly #signal: AbortSignal | undefined;
  readonly #archives = new Map<string, MemberArchive>();

  private constructor(connection: Connection, signal: AbortSignal | undefined) {
    this.#connection = connection;
    this.#signal = signal;
  }

  static async open(options: AdminOptions): Promise<ClusterHealth> {
    return new ClusterHealth(await openConnection(options, ANSWER_TIMEOUT_NS), options.signal);
  }

  /**
   * Asks a kit service how its members differ; undefined if they agree, or are of a release that does not tell. The question
   * goes into the log, so it is not sent to a cluster that is given by `clusterMembers`, whose service may be of any kind.
   * @throws if no kit service answers in time
   */
  static async divergence({
    members,
    credentials,
    credentialsSupplier,
    signal,
  }: AdminOptions): Promise<string | undefined> {
    if (/^\d+,/.test(String(members))) {
      return undefined;
    }
    const timeout = AbortSignal.timeout(FACTS_TIMEOUT_MS);
    await using client = await connect<Service>({
      members: [...new Set(parseAddresses(members).map(({ ingress }) => ingress))],
      name: 'aeron rollout',
      giveUpAfter: FACTS_TIMEOUT_MS,
      signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
      credentials,
      ...(credentialsSupplier && { credentialsSupplier }),
    });
    return callerOf(client).latestFacts?.divergence;
  }

  /** Checks whether all members follow one leader, have what its log had a moment ago, and run their service. */
  async check(): Promise<Health> {
    const answers = await this.#askAll();
    const held = answers.find(({ heldCall }) => heldCall !== undefined);
    if (held !== undefined) {
      return { problem: describeHold(held) };
    }
    const { problem, leaderMemberId } = await this.#surveyOf(answers);
    return problem === undefined ? { leaderMemberId: leaderMemberId! } : { problem };
  }

  /**
   * A service on hold is no problem here, because a restart with a fix is one of its remedies.
   * @param required the ids of the members that must answer; by default all
   */
  async survey(required?: readonly number[]): Promise<Survey> {
    return this.#surveyOf(await this.#askAll(), required);
  }

  async #surveyOf(answers: readonly Answer[], required?: readonly number[]): Promise<Survey> {
    const [first] = answers;
    if (first === undefined) {
      return { members: [], problem: `${silenceAt(this.#endpoints[0]!)}. ${keyAdvice(this.#connection.lacksKey)}` };
    }
    const members = first.members.all
      .filter(({ id }) => this.members.has(id))
      .map(({ id, endpoints }) => ({
        id,
        address: endpoints.ingress,
        answers: answers.some(({ memberId }) => memberId === id),
      }));
    const silent = members.find(({ id, answers }) => !answers && (required?.includes(id) ?? true));
    const problem = silent ? silenceAt(this.members.get(silent.id)!) : await this.#lagOf(answers);
    return { members, leaderMemberId: first.leaderMemberId, problem };
  }

  async #lagOf(before: readonly Answer[]): Promise<string | undefined> {
    const { leaderMemberId } = before[0]!;
    const leader = before.find(({ memberId }) => memberId === leaderMemberId);
    for (let round = 1; ; round++) {
      await setTimeout(POLL_MS, undefined, { signal: this.#signal });
      const after = await Promise.all(before.map(({ endpoint }) => this.ask(endpoint)));
      if (!after.every((answer) => answer !== undefined)) {
        return silenceAt(before[after.indexOf(undefined)]!.endpoint);
      }
      if (leader === undefined || [...before, ...after].some((answer) => answer.leaderMemberId !== leaderMemberId)) {
        return 'the members are electing a leader';
      }
      const late = after.find((answer) => !hasCaughtUp(answer, leader));
      if (late === undefined || round === MAX_ROUNDS) {
        return late && `member ${late.memberId} has not caught up with the log of the leader`;
      }
    }
  }

  /** Resolves with undefined unless the member follows a leader, and records its log. */
  async ask(endpoint: string): Promise<Answer | undefined> {
    const answer = await this.#run(endpoint, this.#ask(endpoint));
    return answer?.position === NULL_POSITION ? undefined : answer;
  }

  /** Connects to all members. Returns a function that asks each of them, and leaves out those that do not answer. */
  async reach(): Promise<<T>(question: (member: MemberArchive) => Procedure<T>) => Promise<T[]>> {
    const reached = await this.#askAll();
    return async (question) => {
      const answers = reached.map(({ endpoint }) => {
        const member = this.#archives.get(endpoint);
        return member && this.#run(endpoint, question(member));
      });
      return (await Promise.all(answers)).filter((answer) => answer !== undefined);
    };
  }

  /** Whether the process that has answered at the last check still answers. */
  async isSameProcess(endpoint: string): Promise<boolean> {
    const connected = this.#archives.get(endpoint);
    return connected !== undefined && (await this.#run(endpoint, recordedBy(connected))) !== undefined;
  }

  /** Closes the connection to a member. The next question opens a new one. */
  disconnect(endpoint: string): void {
    this.#archives.get(endpoint)?.[Symbol.dispose]();
    this.#archives.delete(endpoint);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const endpoint of this.#archives.keys()) {
      this.disconnect(endpoint);
    }
    await this.#connection[Symbol.asyncDispose]();
  }

  get #endpoints(): string[] {
    return [...new Set(this.members.size > 0 ? this.members.values() : this.#connection.context.endpoints)];
  }

  async #askAll(): Promise<readonly Answer[]> {
    const askEach = async (endpoints: readonly string[]) =>
      (await Promise.all(endpoints.map((each) => this.ask(each)))).filter((answer) => answer !== undefined);
    const asked = this.#endpoints;
    const answers = await askEach(asked);
    const answerOf = (id: number) => answers.find(({ memberId }) => memberId === id);
    const listed = answers[0]?.members.all;
    if (listed !== undefined) {
      const known = (id: number) => answerOf(id)?.endpoint ?? this.members.get(id);
      this.members = new Map(listed.map(({ id, endpoints }) => [id, known(id) ?? endpoints.consensus]));
      answers.push(...(await askEach([...this.members.values()].filter((each) => !asked.includes(each)))));
    }
    this.isPlain ||= answers.some(({ isPlain }) => isPlain);
    return [...this.members.keys()].flatMap((id) => answerOf(id) ?? []);
  }

  *#ask(endpoint: string): Procedure<Answer> {
    let member = this.#archives.get(endpoint);
    if (member === undefined) {
      const { aeron, context } = this.#connection;
      const asking = { aeron, context: { ...context, endpoints: [endpoint] } };
      member = yield* MemberArchive.connect(asking, yield* findSource(asking));
      this.#archives.set(endpoint, member);
    } else {
      yield* member.query();
    }
    return { ...member.offer, endpoint, position: yield* recordedBy(member) };
  }

  /** Returns undefined, and disconnects, if the member does not answer. Waiting would not help with a refusal. */
  async #run<T>(endpoint: string, question: Procedure<T>): Promise<T | undefined> {
    try {
      return await this.#connection.run(question);
    } catch (error) {
      this.#signal?.throwIfAborted();
      this.disconnect(endpoint);
      if (
        AeronError.is(error) &&
        (error.code === 'CREDENTIALS_REFUSED' || AeronError.hasCode(error.cause, 'BACKUP_REFUSED'))
      ) {
        throw error;
      }
      return undefined;
    }
  }
}

/** Whether a member has recorded what the leader had earlier, and is about as far with applying it. */
export function hasCaughtUp(member: Answer, leader: Answer): boolean {
  const lagMs = (member.backlogMs ?? 0) - (leader.backlogMs ?? 0);
  return member.position >= leader.position && lagMs <= MAX_READY_BACKLOG_MS;
}

function describeHold({ heldCall, memberId, members }: Answer): string {
  const call = printable(heldCall!);
  const addresses = printable(members.all.map(({ endpoints }) => endpoints.ingress).join());
  return `the service of member ${memberId} is on hold, because call ${call} hangs or crashes. Fix its handler, or run: aeron skip ${addresses} ${call}`;
}

function silenceAt(endpoint: string): string {
  return `no member answers at ${endpoint}: it is not running, is still catching up, or has no leader`;
}

function* recordedBy({ archive, offer }: MemberArchive): Procedure<number> {
  return yield* archive.getRecordingPosition(offer.logRecordingId);
}
