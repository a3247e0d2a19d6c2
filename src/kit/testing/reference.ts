import { messageOf } from '../../agrona/internal.ts';
import { unguarded } from '../../platform/guard/mod.ts';
import { InvariantError } from '../../simulation/internal.ts';
import { type AnyHandler, type AnyService, accessOf, type Context } from '../definition/mod.ts';
import { type CallBatch, decode, encode, FIRST_FORMAT, type LogFormat } from '../encoding/mod.ts';
import {
  type ClientMessage,
  type CopyQuestion,
  decodeSnapshot,
  encodeSnapshot,
  type LogEntry,
  ReleaseCode,
  run,
  type Sender,
  ServiceCore,
  Switch,
  switchEventOf,
} from '../host/mod.ts';
import { type ComparedSnapshot, holdPages, type Page } from '../table/mod.ts';
import { releaseOf } from './simulated-deploy.ts';

/** A permissible answer to a call, and its position in the log. */
export interface Answer {
  /** Later log entries have greater numbers. */
  readonly order: number;
  /** The encoded outcome. */
  readonly outcome: Uint8Array;
}

/** A log entry: a message, a new term, or the expiry of the timer for handlers or for comparisons. */
export type Entry = ClientMessage | { readonly kind: 'timers' | 'check' | 'term' };

/** The service after a log entry. */
interface Known {
  /** The encoded replicated state. */
  readonly bytes: Uint8Array;
  readonly pages: readonly Page[];
  readonly format: LogFormat;
  readonly service: AnyService;
  /** The order of the last answer. */
  readonly order: number;
}

export interface ReferenceOptions {
  /**
   * Creates the definition of the service. It is called again for each handler run, so that data that a handler keeps
   * outside the state is lost.
   */
  readonly define: () => AnyService;
  /** Creates the version to which the service is upgraded, if there is one. The invariant is then only for that version. */
  readonly next?: (() => AnyService) | undefined;
  readonly invariant: ((state: unknown) => unknown) | undefined;
  /** Called if an async invariant fails. */
  readonly onLateFailure?: (error: unknown) => void;
}

/**
 * The reference model: the service as it would behave on one machine that never fails. It applies each log entry when
 * the first member does, and determines the correct state after the entry and the correct results for clients.
 */
export class Reference {
  readonly #options: ReferenceOptions;
  /** The version after the upgrade, with the first one as `previous`. */
  readonly #next: AnyService | undefined;
  readonly #switch: Switch;
  /** By log position. */
  readonly #known = new Map<number, Known>();
  readonly #answers = new Map<string, Answer[]>();
  #order = 0;
  #lateAnswers = 0;
  /** The last handler that has run, if the resulting state has not been checked yet. */
  #unchecked: string | undefined;
  #failure: unknown;
  readonly #report = (error: unknown) => {
    this.#failure ??= error;
  };

  constructor(options: ReferenceOptions) {
    this.#options = options;
    const service = this.#define(options.define);
    this.#next = options.next && { ...this.#define(options.next), previous: service };
    const code = new ReleaseCode(
      releaseOf(() => this.#next!),
      '',
      this.#report,
    );
    this.#switch = new Switch(this.#next ?? service, this.#report, { code });
    this.#switch.use(new ServiceCore(service, service.state(), this.#report, FIRST_FORMAT));
    this.#note(0);
  }

  get #core(): ServiceCore {
    return this.#switch.core;
  }

  /** Returns the outcomes of a call, one for each time it was sent. */
  answers(clientId: number, sequence: number): readonly Answer[] {
    return this.#answers.get(`${clientId}/${sequence}`) ?? [];
  }

  /**
   * Applies a log entry, and returns the resulting replicated state.
   * @throws errors of the invariant, and unexpected errors of handlers
   */
  after(position: number, nowMs: number, message: Entry, sender?: Sender): ComparedSnapshot {
    const known = this.#known.get(position);
    if (known !== undefined) {
      return known;
    }
    const entry = { position, nowMs, isLeader: true };
    if (message.kind === 'timers') {
      this.#core.expireTimers(entry);
    } else if (message.kind === 'check') {
      this.#core.state.hash = 0;
      this.#core.releases.expire(nowMs);
    } else if (message.kind === 'term') {
      this.#core.onTerm(nowMs);
    } else if (message.kind === 'prepareVersion' || message.kind === 'useVersion' || message.kind === 'releaseStep') {
      const event = switchEventOf(message, this.#core);
      if (event !== undefined) {
        this.#switch.serve();
        this.#switch.apply(event, entry);
        this.#unchecked = `the migration to version ${this.#core.service.version}`;
      }
    } else if (message.kind === 'useFormat') {
      this.#core.useFormat(message.format as LogFormat, message.timeZone, message.keepsStrictness);
    } else if (message.kind === 'openClient') {
      this.#core.openClient(sender!, entry);
    } else if (message.kind === 'calls') {
      this.#call(this.#core, message, sender!, entry, () => ++this.#order);
    }
    this.#check();
    this.#throwFailure();
    return this.#note(position);
  }

  /** Adds the answer to a query that takes long: a member gives it later, from its state at `position`. */
  answerLater(position: number, question: CopyQuestion['question'], entry: LogEntry): void {
    const known = this.#lastKnown(position);
    const core = this.#coreAfter(known, known.service);
    const outcome = core.ask(question, entry);
    const order = this.#orderAfter(known);
    this.#addAnswer(question.caller.clientId, question.sequence, { order, outcome });
  }

  /** Adds the answers to queries that are not in the log. Those of a deposed leader get an order that is too early. */
  read(batch: CallBatch, sender: Sender, entry: LogEntry): void {
    const known = this.#lastKnown(entry.position);
    // Handlers may change their input, and the member has yet to run them.
    const calls = decode(encode(batch.calls)) as unknown[];
    this.#call(this.#coreAfter(known, known.service), { ...batch, calls }, sender, entry, () =>
      this.#orderAfter(known),
    );
    this.#throwFailure();
  }

  /** The ids of the effects of these names that wait for an attempt or are running. */
  activeEffects(names: readonly string[]): string[] {
    return [...this.#core.outbox]
      .filter(({ name, status, kept }) => kept === undefined && status !== 'gave up' && names.includes(name))
      .map(({ id }) => id);
  }

  /** Whether the next version has taken over. */
  get isUpgraded(): boolean {
    return this.#core.service === this.#next;
  }

  /** Continues with the next version, starting from the snapshot taken after the log entry at `position`. */
  upgrade(position: number): void {
    const service = this.#next!;
    this.#switch.use(this.#coreAfter(this.#lastKnown(position), service));
    this.#known.clear();
    this.#note(position);
    this.#unchecked = `the migration to version ${service.version}`;
    this.#check();
    this.#throwFailure();
  }

  #call(core: ServiceCore, batch: CallBatch, sender: Sender, entry: LogEntry, nextOrder: () => number): void {
    core.call(batch, sender, entry, {
      sendResults: (clientId, firstSequence, outcomes) =>
        [...outcomes].forEach((outcome, index) => {
          this.#addAnswer(clientId, firstSequence + index, { order: nextOrder(), outcome });
        }),
      sendResumeFrom() {},
      sendClientUnknown() {},
    });
  }

  /** Between the answers of an entry and those of the next one, in the order of these queries. */
  #orderAfter({ order }: Known): number {
    return order + 1 - 1 / (++this.#lateAnswers + 1);
  }

  #note(position: number): Known {
    const { format, service, state } = this.#core;
    const pages = holdPages(state.tables.values());
    const known = { bytes: encodeSnapshot(this.#core), pages, format, service, order: this.#order };
    this.#known.set(position, known);
    return known;
  }

  #lastKnown(position: number): Known {
    return this.#known.get(Math.max(...[...this.#known.keys()].filter((known) => known <= position)))!;
  }

  #coreAfter({ bytes, pages, format, service: { name, version } }: Known, service: AnyService): ServiceCore {
    const header = { format, service: name, serviceVersion: version };
    for (const page of pages) {
      page.holders++;
    }
    return decodeSnapshot(service, header, bytes, this.#report, undefined, pages);
  }

  #addAnswer(clientId: number, sequence: number, answer: Answer): void {
    const key = `${clientId}/${sequence}`;
    this.#answers.set(key, [...(this.#answers.get(key) ?? []), answer]);
  }

  /**
   * Creates the service, with handlers that can access only state, input and context. The state is checked after each
   * handler that changes it.
   */
  #define(define: () => AnyService): AnyService {
    const service = define();
    const renewed = (kind: 'commands' | 'queries' | 'timers' | 'outcomes') =>
      Object.fromEntries(
        Object.keys(service[kind]).map((name) => {
          const handle = (state: unknown, input: unknown, context: Context) => {
            this.#check();
            this.#unchecked = kind === 'queries' ? undefined : `${kind.slice(0, -1)} ${name}`;
            return run(define()[kind][name] as AnyHandler, state, input, context);
          };
          const access = accessOf(service[kind][name]);
          return [name, access === undefined ? handle : { access, handle }];
        }),
      );
    return {
      ...service,
      commands: renewed('commands'),
      queries: renewed('queries'),
      timers: renewed('timers'),
      outcomes: renewed('outcomes'),
    };
  }

  /** Checks the state after the last handler. It is unchanged until the next handler writes. */
  #check(): void {
    const handler = this.#unchecked;
    this.#unchecked = undefined;
    if (handler === undefined || (this.#next !== undefined && !this.isUpgraded)) {
      return;
    }
    const refuseFalse = (result: unknown): void => {
      if (result === false) {
        throw new InvariantError('it returns false');
      }
    };
    const broken = (cause: unknown): InvariantError =>
      new InvariantError(`the invariant does not hold after ${handler}: ${messageOf(cause)}`, { cause });
    try {
      const result = unguarded(() => this.#options.invariant?.(this.#core.state.raw));
      refuseFalse(result);
      if (result instanceof Promise) {
        result.then(refuseFalse).catch((error) => this.#options.onLateFailure?.(broken(error)));
      }
    } catch (error) {
      this.#report(broken(error));
    }
  }

  #throwFailure(): void {
    if (this.#failure !== undefined) {
      throw this.#failure;
    }
  }
}
