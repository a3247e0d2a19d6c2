import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import * as Kit from '../../../src/kit/codecs/mod.ts';
import { decode, encode, OutcomeCode } from '../../../src/kit/encoding/mod.ts';
import type { KitService } from '../../../src/kit/host/mod.ts';
import type { Entry, Member, Progress } from './member.ts';
import { codeOf, show } from './outcomes.ts';
import type { Outcome, Step } from './program.ts';

/** What a member and its client have when it stops. */
export interface Data {
  readonly log: ReadonlyArray<{ readonly step: number; readonly entries: readonly Entry[] }>;
  readonly snapshot: readonly Uint8Array[] | undefined;
  readonly progress: Progress;
  readonly client: { id: number; sequence: number };
}

const LATE = 'after an hour';
const scratch = AtomicBuffer.allocate(256);
const START = [scratch, 0, new Kit.MessageHeaderEncoder()] as const;

/** Calls the steps of a service, and notes what a client and an operator see. */
export class ServiceRun {
  readonly outcomes: Outcome[] = [];
  readonly #log: Data['log'][number][] = [];
  readonly #member: Member;
  readonly #steps: readonly Step[];
  readonly #results: unknown[];
  readonly #kit: KitService | undefined;
  #client = { id: 0, sequence: 0 };

  /** @param results where a `ClusteredService` puts the results of its steps */
  constructor(member: Member, steps: readonly Step[], results: unknown[], kit: KitService | undefined) {
    this.#member = member;
    this.#steps = steps;
    this.#results = results;
    this.#kit = kit;
  }

  /** Runs the steps in a new cluster. */
  record(takesSnapshot: boolean): Data {
    const member = this.#member;
    member.start(0);
    member.beginTerm();
    member.openSession();
    if (this.#kit) {
      member.send(
        scratch.copyBytes(0, new Kit.OpenClientEncoder().wrapAndApplyHeader(...START).correlationId(1).limit),
      );
    }
    this.#runSteps('at first');
    const snapshot = takesSnapshot ? member.snapshot() : undefined;
    return { log: snapshot ? [] : this.#log, snapshot, progress: member.progress, client: this.#client };
  }

  /** Restarts on the data, and runs the steps at once and after an hour. */
  resume({ log, snapshot, progress, client }: Data): void {
    const member = this.#member;
    this.#client = client;
    member.start(snapshot ? progress.position : 0);
    for (const { step, entries } of log) {
      for (const entry of entries) {
        member.replay(entry);
      }
      this.#observe(step, 'in the replay');
    }
    member.beginTerm();
    if (snapshot) {
      member.openSession();
    }
    this.#runSteps('at once');
    for (let minutes = 0; minutes < 100; minutes += 25) {
      member.advance(25 * 60_000);
      this.#askForTimer();
    }
    this.#runSteps(LATE);
  }

  #runSteps(when: string): void {
    this.#observe(-1, when);
    for (const [step, { via = 'command' }] of this.#steps.entries()) {
      this.#call(via, step);
      this.#member.advance(1);
      if (via === 'timer') {
        this.#askForTimer();
      }
      this.#observe(step, when);
    }
  }

  #askForTimer(): void {
    if (this.#kit) {
      this.#call('ofTimer', 0);
    }
  }

  #call(name: string, step: number): void {
    if (this.#kit) {
      const calls = new Kit.CallsEncoder().wrapAndApplyHeader(...START).clientId(this.#client.id);
      calls.acknowledged(this.#client.sequence).firstSequence(++this.#client.sequence);
      this.#member.send(scratch.copyBytes(0, calls.putPayload(encode([[name, step]])).limit));
    } else {
      this.#member.send(Buffer.from(JSON.stringify([name, step])));
    }
  }

  #observe(step: number, when: string): void {
    const { entries, errors, replies } = this.#member;
    this.#log.push({ step, entries: entries.splice(0) });
    // A new warning breaks no program.
    const codes = errors
      .splice(0)
      .filter((error) => !String(error).includes('WARN - '))
      .map(codeOf);
    const values = this.#results.splice(0);
    for (const [kind, value] of replies.splice(0).flatMap((reply) => this.#read(AtomicBuffer.copyOf(reply)))) {
      if (kind !== OutcomeCode.RESULT && codes.length === 0) {
        codes.push(String(value[0]).slice(0, 40));
      }
      values.push(kind === OutcomeCode.RESULT || kind === OutcomeCode.REJECTION ? value : value[0]);
    }
    // Once the format has changed, no earlier member is left to compare with.
    const stateHash = when === LATE ? undefined : this.#kit?.core.state.hash;
    this.outcomes.push({ step, when, verdict: codes.join(', ') || 'returns', value: show(values), stateHash });
  }

  #read(reply: AtomicBuffer): [kind: number, value: unknown[]][] {
    const [header, opened, results] = [
      new Kit.MessageHeaderDecoder(),
      new Kit.ClientOpenedDecoder(),
      new Kit.ResultsDecoder(),
    ];
    if (opened.wrapAndApplyHeader(reply, 0, header)) {
      this.#client.id = opened.clientId();
    }
    return results.wrapAndApplyHeader(reply, 0, header)
      ? (decode(reply.copyBytes(results.limit + 4, results.payloadLength())) as [number, unknown[]][])
      : [];
  }
}
