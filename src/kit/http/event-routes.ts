import type { CallError, Rejection } from '../definition/mod.ts';
import { errorValue, type GatewayFrame, gatewayFailed, isTransient, notApplied, type Subscribe } from '../wire/mod.ts';
import type { Login } from './authentication.ts';
import { subscriptionsOf } from './client-frames.ts';
import { EVENT_HEADERS, eventStream, topicEvent } from './event-stream.ts';
import type { Incoming, Reply } from './exchange.ts';
import type { ExpectedUser } from './expected-user.ts';
import type { GuardedService, Pending } from './guarded-service.ts';
import type { ReplyForm } from './plain-json.ts';
import { frameText, isAnswer, relay } from './relay.ts';
import { bodyOf, inputOf } from './request-input.ts';

type Checked = Subscribe | { readonly id: number; readonly refusal: Rejection | CallError };

/** The routes with server-sent events. Each subscription counts toward `maxStreams`. */
export class EventRoutes {
  readonly #service: GuardedService;
  #count = 0;

  constructor(service: GuardedService) {
    this.#service = service;
  }

  /** Streams one topic. */
  follow(request: Incoming, name: string, form: ReplyForm, expected: ExpectedUser | undefined): Promise<Reply> {
    const service = this.#service;
    // A browser repeats the address when it connects again, and adds the header.
    const after = request.header('last-event-id') ?? request.url.searchParams.get('after') ?? undefined;
    const open = async (pending?: Pending) => {
      const login = await service.logIn(request, pending?.signal);
      expected?.meet(login.user);
      const topic = await service.admitSubscription(request, { type: 'follow', id: 0, name, after }, pending?.signal);
      return this.#open(request, login, [topic], (frame) => topicEvent(frame, form));
    };
    return service.settings.authenticate || service.settings.authorize ? service.limited(request, open) : open();
  }

  /** Streams the topics and watches that the body lists. The refusal of one does not affect the others. */
  share(request: Incoming, expected: ExpectedUser | undefined): Promise<Reply> {
    const service = this.#service;
    return service.limited(request, async ({ slot, signal }) => {
      const login = await service.logIn(request, signal);
      expected?.meet(login.user);
      const body = await bodyOf(request, service.settings.maxBodyLength, slot, signal);
      const hold = (length: number) => {
        service.checkInputs(length);
        slot.hold(length);
      };
      const checked: Checked[] = [];
      const faults: unknown[] = [];
      let watches = 0;
      for (const each of subscriptionsOf(inputOf(request, body, { hold }))) {
        try {
          service.checkSubscriptions(each.type === 'watch' ? ++watches : 0);
          checked.push(await service.admitSubscription(request, each, signal));
        } catch (error) {
          signal.throwIfAborted();
          isAnswer(error) || faults.push(error);
          checked.push({ id: each.id, refusal: isAnswer(error) ? final(error) : gatewayFailed() });
        }
      }
      if (faults.length === checked.length) {
        throw faults[0];
      }
      if (faults.length > 0) {
        // A handler reports an error of `authorize` by rejecting, which would also stop the other subscriptions.
        console.error(faults[0]);
      }
      return this.#open(request, login, checked, (frame) => `data: ${frameText(frame)}\n\n`);
    });
  }

  #open(request: Incoming, login: Login, all: readonly Checked[], format: (frame: GatewayFrame) => string): Reply {
    const { client, settings } = this.#service;
    this.#service.checkOpen();
    if (all.length > settings.maxStreams) {
      throw notApplied(
        'TOO_MANY_SUBSCRIPTIONS',
        `the request has ${all.length} subscriptions, and maxStreams of the gateway is ${settings.maxStreams}; open fewer`,
      );
    }
    if (this.#count + all.length > settings.maxStreams) {
      throw notApplied(
        'GATEWAY_BUSY',
        `the gateway has ${settings.maxStreams} open streams (maxStreams); connect again later`,
      );
    }
    if (request.method === 'HEAD') {
      return { status: 200, headers: EVENT_HEADERS };
    }
    // Node.js warns about a signal with more than ten listeners, so each subscription has its own.
    const parts = all.map((each) => ({ each, part: new AbortController() }));
    const ending = new AbortController();
    const end = () => ending.abort();
    const removers = [this.#service.onDrain(end), login.onEnd(end), request.onAbort(end)];
    const release = () => {
      this.#count -= all.length;
      for (const remove of removers) {
        remove();
      }
      for (const { part } of parts) {
        part.abort();
      }
    };
    this.#count += all.length;
    ending.signal.aborted ? release() : ending.signal.addEventListener('abort', release);
    const body = eventStream(async (write, ready) => {
      const run = async ({ each, part: { signal } }: (typeof parts)[number]) => {
        const send = (type: GatewayFrame['type'], value: unknown, cursor?: string) =>
          write(format({ type, id: each.id, cursor, value }));
        const refusal =
          'refusal' in each ? each.refusal : await relay(client, each, login, { signal, send, ready }).catch(final);
        refusal ? send('error', errorValue(refusal)) : end();
      };
      await Promise.all(parts.map(run));
    }, ending);
    return { status: 200, headers: EVENT_HEADERS, body };
  }
}

/** Returns an error that ends one subscription for good, and throws any other. */
function final(error: unknown): Rejection | CallError {
  if (!isAnswer(error) || isTransient(error)) {
    throw error;
  }
  return error;
}
