import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type ServiceClient } from '../../src/kit/mod.ts';
import { type Place, until } from '../robustness/place.ts';
import { ledger } from './ledger.ts';
import { MemberProcesses } from './member-processes.ts';

const PATIENCE_MS = 120_000;
const CALLERS = 4;

/** Members in processes, and a client that calls all the time. It checks that each call is applied once, and none fails. */
export class ChangingBank {
  readonly cluster: MemberProcesses;
  /** The durations of the longest calls during the changes of each kind, in milliseconds. */
  readonly longestMs = new Map<string, number[]>();
  calls = 0;
  readonly #place: Place;
  #client: ServiceClient<typeof ledger> | undefined;
  #callers: Promise<unknown> = Promise.resolve();
  #failure: unknown;
  #isCalling = true;
  #longestMs = 0;

  /** @param size the number of members that have addresses */
  constructor(place: Place, size: number) {
    this.#place = place;
    this.cluster = new MemberProcesses(place, size);
  }

  /** Connects a client that knows these members, and lets it call. */
  async call(members: readonly string[], pauseMs = 2): Promise<void> {
    const client = await connect<typeof ledger>({ members, service: ledger.name });
    this.#client = client;
    const callers = Array.from({ length: CALLERS }, async (_, id) => {
      for (let count = 1n; this.#isCalling; count++) {
        const startMs = performance.now();
        const { balance } = await client.deposit({ account: `account ${id}`, amount: 1n });
        this.#longestMs = Math.max(this.#longestMs, performance.now() - startMs);
        assert.equal(balance, count, 'a call was lost, or applied twice');
        this.calls++;
        await sleep(pauseMs);
      }
    });
    this.#callers = Promise.all(callers).catch((error) => {
      this.#failure = error;
    });
  }

  /** Makes a change, and notes the longest call from its beginning until calls are answered after it. */
  async measure(kind: string, change: () => Promise<unknown>): Promise<void> {
    await this.#answers();
    this.#longestMs = 0;
    await change();
    await this.#answers();
    this.longestMs.set(kind, [...(this.longestMs.get(kind) ?? []), this.#longestMs]);
  }

  /** Runs a command of `aeron`, which has to succeed. Returns its output. */
  async aeron(...words: string[]): Promise<string> {
    const tool = this.#place.node('dist/aeron.js', words);
    assert.equal(await tool.exit(PATIENCE_MS), 0, `aeron ${words.join(' ')}: ${tool.output}`);
    return tool.output;
  }

  directoryOf(member: number): string {
    return join(this.cluster.dir, `ledger-${member}`);
  }

  async leader(): Promise<number> {
    await until('a leader', () => this.cluster.leader >= 0 || undefined);
    return this.cluster.leader;
  }

  /** Lets the leader hand over, and asks again while the successor is still catching up. */
  async transfer(successor: number): Promise<void> {
    for (const deadlineMs = Date.now() + PATIENCE_MS; ;) {
      const directory = join(this.directoryOf(await this.leader()), 'cluster');
      const tool = this.#place.node('dist/aeron.js', [
        'cluster-tool',
        directory,
        'transfer-leadership',
        String(successor),
      ]);
      if ((await tool.exit(PATIENCE_MS)) === 0) {
        return;
      }
      assert(Date.now() < deadlineMs, tool.output);
    }
  }

  /** Runs `aeron members` with the addresses of all members. */
  members(...words: string[]): Promise<string> {
    return this.aeron('members', this.cluster.members.join(), ...words);
  }

  /** Starts a member without data, and adds it. */
  async add(member: number): Promise<void> {
    rmSync(this.directoryOf(member), { recursive: true, force: true });
    await this.cluster.start(member, undefined, { JOIN: '1' });
    await this.members('add', String(member), this.cluster.members[member]!);
  }

  /** Removes a member, which ends by itself if it runs. */
  async remove(member: number): Promise<void> {
    const running = this.cluster.processes[member]!;
    const hasEnded = running.ended;
    await this.members('remove', String(member));
    assert(hasEnded || (await running.exit(PATIENCE_MS)) === 0, running.output);
  }

  /** Stops calling. @throws the error of a call */
  async end(): Promise<void> {
    await this.#answers();
    this.#isCalling = false;
    await this.#callers;
    assert.ifError(this.#failure);
  }

  /** Ends the client and the members, before their files are removed. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.#client?.close();
    await Promise.all(this.cluster.processes.map((member) => member.kill('SIGKILL')));
  }

  async #answers(): Promise<void> {
    const wanted = this.calls + 5 * CALLERS;
    await until('answers', () => this.calls >= wanted || this.#failure !== undefined || undefined);
    assert.ifError(this.#failure);
  }
}
