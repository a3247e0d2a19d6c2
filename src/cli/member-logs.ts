import { setTimeout } from 'node:timers/promises';
import { NULL_POSITION, type Procedure, rethrowingErrorHandler, SECOND_NS } from '../agrona/internal.ts';
import { Aeron, Wait } from '../client/internal.ts';
import { createStandbyContext, findSource, MemberArchive } from '../cluster/standby/mod.ts';
import { complete, MediaDriver } from '../launch/internal.ts';
import { nativePlatform } from '../platform/native/internal.ts';
import { UsageError } from './arguments.ts';

const ANSWER_TIMEOUT_NS = 5 * SECOND_NS;
const POLL_MS = 50;
/** A member has caught up if it lags by no more than this number of polls: about a second. */
const MAX_ROUNDS = 20;

/** What a member says about itself. */
interface Answer {
  /** Its list of members, in the format of `clusterMembers`. */
  readonly members: string;
  readonly leaderId: number;
  /** The position up to which it has recorded the log. */
  readonly position: number;
}

/** The leader of a cluster whose members all have its log, or a sentence that says why it is not such a cluster. */
export type Look = { readonly leader: number; readonly doubt?: undefined } | { readonly doubt: string };

/**
 * Asks the members of a cluster over the network how far they have the log, in the way of a backup. It names a member by its index in
 * the list, which is not its id when members have been removed.
 */
export class MemberLogs implements AsyncDisposable {
  readonly #endpoints: readonly string[];
  readonly #driver: MediaDriver;
  readonly #aeron: Aeron;
  readonly #signal: AbortSignal;
  /** The id of each member, as far as it has answered. */
  readonly #ids: number[];
  readonly #archives = new Map<number, MemberArchive>();

  private constructor(endpoints: readonly string[], driver: MediaDriver, aeron: Aeron, signal: AbortSignal) {
    this.#endpoints = endpoints;
    this.#ids = [...endpoints.keys()];
    this.#driver = driver;
    this.#aeron = aeron;
    this.#signal = signal;
  }

  /** @param endpoints the consensus endpoints of the members */
  static async open(endpoints: readonly string[], signal: AbortSignal): Promise<MemberLogs> {
    const platform = nativePlatform();
    const driver = await MediaDriver.launchEmbedded({}, { platform });
    try {
      const { aeronDirectoryName } = driver;
      // Members that end cause errors, which show as missing answers.
      const handlers = { errorHandler: () => {}, subscriberErrorHandler: rethrowingErrorHandler };
      return new MemberLogs(
        endpoints,
        driver,
        await Aeron.connect({ platform, aeronDirectoryName, ...handlers }),
        signal,
      );
    } catch (error) {
      await driver.close();
      throw error;
    }
  }

  idOf(member: number): number {
    return this.#ids[member]!;
  }

  /**
   * Looks whether all members follow one leader, and have what its log had a moment ago.
   * @throws UsageError if the endpoints are not those of all members
   */
  async look(): Promise<Look> {
    const before = await this.#askAll();
    if (typeof before === 'string') {
      return { doubt: before };
    }
    const { leaderId } = before[0]!;
    const leader = this.#ids.indexOf(leaderId);
    for (let round = 1; ; round++) {
      await setTimeout(POLL_MS, undefined, { signal: this.#signal });
      const after = await this.#askAll();
      if (typeof after === 'string') {
        return { doubt: after };
      }
      if (leader < 0 || [...before, ...after].some((answer) => answer.leaderId !== leaderId)) {
        return { doubt: 'the members are electing a leader' };
      }
      const late = after.findIndex(({ position }) => position < before[leader]!.position);
      if (late < 0) {
        return { leader };
      }
      if (round === MAX_ROUNDS) {
        return { doubt: `member ${this.idOf(late)} has not caught up with the log of the leader` };
      }
    }
  }

  /** Resolves with undefined unless the member follows a leader, and records its log. */
  async ask(member: number): Promise<Answer | undefined> {
    const answer = await this.#run(member, this.#ask(member));
    return answer?.position === NULL_POSITION ? undefined : answer;
  }

  /** Whether the process that has answered for a member at the last look still answers. */
  async isSameProcess(member: number): Promise<boolean> {
    const connected = this.#archives.get(member);
    const ask = function* ({ archive, offer }: MemberArchive) {
      return yield* archive.getRecordingPosition(offer.logRecordingId);
    };
    return connected !== undefined && (await this.#run(member, ask(connected))) !== undefined;
  }

  /** Ends the connection to a member. The next question makes a new one. */
  disconnect(member: number): void {
    this.#archives.get(member)?.[Symbol.dispose]();
    this.#archives.delete(member);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const archive of this.#archives.values()) {
      archive[Symbol.dispose]();
    }
    this.#aeron.close();
    await this.#driver.close();
  }

  /** Returns the answers of all members, or what is wrong with one. */
  async #askAll(): Promise<readonly Answer[] | string> {
    const endpoints = this.#endpoints;
    const answers = await Promise.all(endpoints.map((_, index) => this.ask(index)));
    for (const [index, answer] of answers.entries()) {
      if (answer === undefined) {
        return `no member answers at ${endpoints[index]}: it is not running, is still catching up, or has no leader`;
      }
    }
    const memberCount = answers[0]!.members.split('|').length;
    if (new Set(this.#ids).size !== memberCount || endpoints.length !== memberCount) {
      throw new UsageError(
        `the cluster has ${memberCount} members, and the list has the members ${this.#ids.join(', ')}: list each member once`,
      );
    }
    return answers as Answer[];
  }

  *#ask(index: number): Procedure<Answer> {
    let member = this.#archives.get(index);
    if (member === undefined) {
      const context = createStandbyContext({
        platform: nativePlatform(),
        clusterConsensusEndpoints: this.#endpoints[index]!,
        clusterBackupResponseTimeoutNs: ANSWER_TIMEOUT_NS,
      });
      const asking = { aeron: this.#aeron, context };
      member = yield* MemberArchive.connect(asking, yield* findSource(asking));
      this.#archives.set(index, member);
    } else {
      yield* member.query();
    }
    const { memberId, clusterMembers, leaderMemberId: leaderId, logRecordingId } = member.offer;
    this.#ids[index] = memberId;
    const position = yield* member.archive.getRecordingPosition(logRecordingId);
    return { members: clusterMembers, leaderId, position };
  }

  /** Returns undefined, and ends the connection, if the member does not answer. */
  async #run<T>(index: number, question: Procedure<T>): Promise<T | undefined> {
    try {
      return await complete(question, new Wait(nativePlatform(), this.#signal));
    } catch {
      this.#signal.throwIfAborted();
      this.disconnect(index);
      return undefined;
    }
  }
}
