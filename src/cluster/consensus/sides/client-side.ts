import { type AtomicCounter, MILLISECOND_NS } from '../../../agrona/internal.ts';
import type { Aeron } from '../../../client/internal.ts';
import { NameLimit } from '../../../protocol/internal.ts';
import { ConsensusModuleState, type Hold } from '../../protocol/mod.ts';
import { guardAuthorisation } from '../clients/authorisation.ts';
import { ClientArrivals } from '../clients/client-arrivals.ts';
import { ClientPause } from '../clients/client-pause.ts';
import { ClientSessions, type ResponseRequest } from '../clients/client-sessions.ts';
import type { ClusterSession } from '../clients/cluster-session.ts';
import { EgressPublisher } from '../clients/egress-publisher.ts';
import { IngressAdapter } from '../clients/ingress-adapter.ts';
import { IngressAdmission } from '../clients/ingress-admission.ts';
import { IngressChannels } from '../clients/ingress-channels.ts';
import { IngressLimits } from '../clients/ingress-limits.ts';
import type { LeaderProgress } from '../clients/leader-progress.ts';
import type { ReadIndex } from '../clients/read-index.ts';
import { SessionEvents } from '../clients/session-events.ts';
import { PublishedSessionResponse, type SessionResponse } from '../clients/session-response.ts';
import type { ConsensusModuleContext } from '../context.ts';
import { healthUnitNs } from '../core/health-reports.ts';
import { IngressHandler } from '../handlers/ingress-handler.ts';
import type { LogPublisher } from '../log/log-publisher.ts';
import type { MemberBase } from '../member/member-base.ts';
import type { Resources } from '../resources.ts';

/**
 * The maximum number of polls of the clients' messages in one duty cycle. While there is more to read, another poll
 * costs less than another duty cycle with all its system calls.
 */
const POLLS_WHEN_BEHIND = 20;

/** The components of a member for its clients: their sessions and their messages. */
export class ClientSide {
  readonly sessions: ClientSessions;
  readonly ingress: IngressChannels;
  readonly pause: ClientPause;
  readonly arrivals: ClientArrivals;
  readonly admission: IngressAdmission = new IngressAdmission();
  /** Answers requests for a session, including those of backups. */
  readonly requests: ReturnType<typeof requestsOf>;
  readonly #base: MemberBase;
  readonly #reads: ReadIndex;
  readonly #limits: IngressLimits;
  readonly #heldTime: AtomicCounter;
  readonly #handler: IngressHandler;
  readonly #adapter: IngressAdapter;

  constructor(base: MemberBase & { readonly reads: ReadIndex }, { aeron, counters }: Resources, log: LogPublisher) {
    const { context } = base;
    this.#base = base;
    this.#reads = base.reads;
    this.requests = requestsOf(base, aeron);
    this.sessions = new ClientSessions({
      ...this.requests,
      maxConcurrentSessions: context.maxConcurrentSessions,
      log,
      onTimedOut: () => counters.timedOutClientCount.incrementRelease(),
      time: () => context.clock.time(),
    });
    this.pause = new ClientPause({ ...base, table: this.sessions.table, egress: this.requests.egress });
    this.#limits = new IngressLimits(this.admission, this.requests.egress);
    this.#heldTime = counters.heldTime;
    this.arrivals = new ClientArrivals(healthUnitNs(context));
    const handler = new IngressHandler({
      ...base,
      sessions: this.sessions,
      pause: this.pause,
      arrivals: this.arrivals,
      admission: this.admission,
      limits: this.#limits,
      log,
      egress: this.requests.egress,
      authorisation: this.requests.authorisationService,
      controlToggle: counters.controlToggle,
    });
    this.#handler = handler;
    this.#adapter = new IngressAdapter(handler, context.ingressFragmentLimit, base.report);
    this.ingress = new IngressChannels(aeron, context, this.#adapter, (image) => handler.onUnavailableImage(image));
  }

  /** See `IngressHandler.hold`. */
  get hold(): Hold {
    return this.#handler.hold;
  }

  /** Reads the messages of clients. Polls again while there are many, or while sessions wait for the next round. */
  poll(nowNs: number, progress: LeaderProgress): number {
    const { ingressFragmentLimit } = this.#base.context;
    if (!this.admission.isCurrent(nowNs)) {
      this.admission.begin(nowNs, progress.read());
    }
    let fragments = 0;
    for (let polls = 0, hasMore = true; polls < POLLS_WHEN_BEHIND && hasMore; polls++) {
      const polled = this.#adapter.poll();
      fragments += polled;
      hasMore = polled >= ingressFragmentLimit || this.admission.nextRound();
    }
    this.pause.poll();
    return fragments + this.#reads.poll();
  }

  slowTick(nowNs: number): number {
    const { state, view } = this.#base;
    const { sessions } = this;
    let workCount = this.ingress.poll(nowNs) + sessions.processTurnedAway(nowNs, view);
    if (!view.isInElection && view.isLeader && state.is(ConsensusModuleState.ACTIVE)) {
      workCount += sessions.processPending(nowNs, view.leadershipTermId) + sessions.check(nowNs, view);
      this.#limits.poll(nowNs, view.leadershipTermId, view.isHandingOver);
      this.#heldTime.setRelease(Math.floor(this.admission.heldNs / MILLISECOND_NS));
      if (this.#base.roster.hasChanged) {
        this.#tellMembers();
      }
    } else {
      this.admission.begin(nowNs, undefined);
    }
    return workCount;
  }

  /** Tells the clients why this leader does not answer. Java clients and earlier versions ignore that. */
  tellUnavailable(reason: string): void {
    for (const session of this.sessions.table.sessions.filter(knowsLeader)) {
      this.requests.egress.unavailable(session, this.#base.view.leadershipTermId, reason);
    }
  }

  /** Sends the members to the clients that may have other ones. They need them for their next session. */
  #tellMembers(): void {
    const { ingressEndpoints, leadershipTermId } = this.#base.view;
    for (const session of this.sessions.table.sessions) {
      if (
        knowsLeader(session) &&
        session.toldEndpoints !== ingressEndpoints &&
        this.requests.egress.members(session, leadershipTermId, ingressEndpoints)
      ) {
        session.toldEndpoints = ingressEndpoints;
      }
    }
  }

  close(): void {
    this.ingress.close();
    this.sessions.close();
  }
}

function knowsLeader(session: ClusterSession): boolean {
  return session.isOpen && !session.hasOpenEventPending && !session.hasNewLeaderEventPending;
}

function requestsOf({ context, events, report }: MemberBase, aeron: Aeron) {
  const { clock, platform, thisMember } = context;
  const memberId = thisMember.id;
  return {
    memberId,
    sessionTimeoutNs: context.sessionTimeoutNs,
    authenticator: context.authenticator,
    authorisationService: guardAuthorisation(context.authorisationService, report),
    egress: new EgressPublisher(context.leaderHeartbeatTimeoutNs),
    newResponse: responseFactory(context, aeron),
    report,
    events: events === undefined ? undefined : new SessionEvents(events, memberId, clock.timeUnit),
    nanoTime: () => platform.clock.nanoTime(),
    epochTimeMs: () => platform.clock.epochTimeMs(),
  };
}

function responseFactory(context: ConsensusModuleContext, aeron: Aeron): (request: ResponseRequest) => SessionResponse {
  const { clusterId, platform } = context;
  const strangersNames = new NameLimit(platform.clock);
  return (request) => new PublishedSessionResponse({ ...request, aeron, clusterId, strangersNames });
}
