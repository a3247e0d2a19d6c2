import { utcDateTime } from '../../agrona/internal.ts';
import type { ArchiveView, DriverView, MemberView } from '../observation.ts';
import { consensusPublications, endpointOf } from './consensus-streams.ts';
import type { Evidence, LogLine } from './event-log.ts';
import type { Material } from './material.ts';

/** The field with the sender of a message, by the name of the event that logs the message. */
const SENDER: Readonly<Record<string, string>> = {
  CANVASS_POSITION: 'followerMemberId',
  APPEND_POSITION: 'followerMemberId',
  CATCHUP_POSITION: 'followerMemberId',
  REQUEST_VOTE: 'candidateId',
  VOTE: 'voterId',
  NEW_LEADERSHIP_TERM: 'leaderId',
  COMMIT_POSITION: 'leaderId',
  TERMINATION_ACK: 'senderMemberId',
};

/** The reason logged for the first election after a start. */
export const NODE_STARTED = 'node started';

/** The facts about a member of the cluster. */
export class MemberFacts {
  readonly id: number;
  readonly view: MemberView | undefined;
  readonly earlier: MemberView | undefined;
  /** The time of `view`, by the clock of the member's machine. */
  readonly observedMs: number;
  readonly driver: DriverView | undefined;
  readonly archive: ArchiveView | undefined;
  /** The events logged since its last start, in chronological order. */
  readonly lines: readonly LogLine[];
  /** The last message received from each other member. */
  readonly heard: ReadonlyMap<number, LogLine>;

  constructor(id: number, lines: readonly LogLine[], view?: MemberView, material?: Material) {
    const observation = material?.observation;
    this.id = id;
    this.view = view;
    this.earlier = material?.earlier?.members.find(({ directory }) => directory === view?.directory);
    this.observedMs = observation?.timeMs ?? 0;
    this.driver = observation?.drivers.find(({ directory }) => directory === view?.driverDirectory);
    this.archive = observation?.archives.find(({ driverDirectory }) => driverDirectory === view?.driverDirectory);
    this.lines = lines;
    const heard = new Map<number, LogLine>();
    for (const line of lines) {
      const sender = senderOf(line);
      if (sender !== undefined && sender !== id) {
        heard.set(sender, line);
      }
    }
    this.heard = heard;
  }

  /** Returns the last event with this name. */
  last(name: string): LogLine | undefined {
    return this.lines.findLast((line) => line.name === name);
  }

  /** The state of its last election: 'CLOSED' when the election is over, undefined if it is unknown. */
  get electionState(): string | undefined {
    return this.view?.electionState ?? this.last('ELECTION_STATE_CHANGE')?.newState;
  }

  /** False if the member has shut down, was killed or is suspended; undefined if it is unknown. */
  get isRunning(): boolean | undefined {
    return this.view?.isAlive ?? (this.last('STATE_CHANGE')?.newState === 'CLOSED' ? false : undefined);
  }

  /** Whether the member leads or follows. */
  get isSettled(): boolean {
    return this.isRunning !== false && this.electionState === 'CLOSED';
  }

  /** Whether a handler blocks one of its services. */
  get isBusy(): boolean {
    return this.view?.services.some(({ busyWith }) => busyWith !== undefined) === true;
  }

  /** Whether the member and its driver have exited in an orderly way, as before a planned start. */
  get isShutDown(): boolean {
    return this.isRunning === false && this.view?.heartbeatMs === undefined && !this.driver?.isAlive;
  }

  /** Whether the member is in an election. */
  get isElecting(): boolean {
    return this.isRunning !== false && this.electionState !== undefined && this.electionState !== 'CLOSED';
  }

  /** Whether its last election is the first one after a start. */
  get isStarting(): boolean {
    const reason = this.last('NEW_ELECTION')?.field('reason');
    return reason === undefined ? this.view?.elections === 1 : reason === NODE_STARTED;
  }

  /**
   * Whether the member has stopped. If only logs are available: whether it has neither logged nor sent anything since
   * another member started an election.
   * @param witness the other member
   */
  isGone(witness: MemberFacts | undefined): boolean {
    if (this.isRunning !== undefined) {
      return !this.isRunning;
    }
    const sinceMs = witness?.last('NEW_ELECTION')?.timeMs;
    const isSilent = (line: LogLine | undefined) => sinceMs !== undefined && (line?.timeMs ?? 0) <= sinceMs;
    // Without such an event, the logging of messages may be disabled.
    return (
      witness?.last('CANVASS_POSITION') !== undefined &&
      isSilent(witness.heard.get(this.id)) &&
      isSilent(this.lines.at(-1))
    );
  }

  /** The evidence for its election state. */
  get electionEvidence(): Evidence {
    return this.last('ELECTION_STATE_CHANGE') ?? this.counterEvidence(`election state ${this.view?.electionState}`);
  }

  counterEvidence(text: string): Evidence {
    return { source: `${this.view?.driverDirectory}/cnc.dat`, text: `member ${this.id}: ${text}` };
  }

  /** The evidence about its process from the mark file; empty if the file was not read. */
  get processEvidence(): readonly Evidence[] {
    if (this.view === undefined) {
      return [];
    }
    const { directory, heartbeatMs, pid } = this.view;
    const heartbeat = heartbeatMs === undefined ? 'has ended' : `last heartbeat ${utcDateTime(heartbeatMs)}`;
    return [{ source: `${directory}/cluster-mark.dat`, text: `member ${this.id}: process ${pid}, ${heartbeat}` }];
  }
}

/** A message of a component: from an error log, the reason of an event, or its standard output. */
export interface Report extends Evidence {
  readonly member: MemberFacts | undefined;
  /** Whether it comes from a service, whose errors can contain any text. */
  readonly isOfService: boolean;
}

/** The facts about a cluster, from which the rules draw conclusions. */
export class Facts {
  /** All members that occur anywhere, in ascending order of their ids. */
  readonly members: readonly MemberFacts[];
  /** The events that the members have logged since their last starts, in chronological order. */
  readonly lines: readonly LogLine[];
  readonly reports: readonly Report[];
  /** The number of members: those that are known, or as many as one of them sends to. */
  readonly size: number;
  /** The number of members that form a majority. */
  readonly quorum: number;

  /** @param only the members of this cluster, if the machines have others too */
  constructor(materials: readonly Material[], only?: readonly MemberView[]) {
    this.lines = sinceStart(materials.flatMap(({ lines }) => lines).toSorted((a, b) => a.timeMs - b.timeMs));
    const homes = new Map<number, readonly [view?: MemberView, material?: Material]>();
    for (const material of materials) {
      for (const view of material.observation?.members ?? []) {
        if (only?.includes(view) ?? view.standby === undefined) {
          homes.set(view.memberId, [view, material]);
        }
      }
    }
    const ids = new Set(homes.keys());
    for (const line of this.lines) {
      for (const id of [line.memberId, senderOf(line)]) {
        if (id !== undefined && id >= 0) {
          ids.add(id);
        }
      }
    }
    this.members = [...ids]
      .toSorted((a, b) => a - b)
      .map((id) => {
        const lines = this.lines.filter(({ memberId }) => memberId === id);
        return new MemberFacts(id, lines, ...(homes.get(id) ?? []));
      });
    this.reports = [...this.#reportsInLines(), ...this.members.flatMap(reportsInFiles)];
    this.size = Math.max(
      this.members.length,
      ...this.members.flatMap(({ driver }) =>
        driver ? 1 + new Set(consensusPublications(driver).map(({ channel }) => endpointOf(channel))).size : [],
      ),
    );
    this.quorum = Math.floor(this.size / 2) + 1;
  }

  /** The leader; undefined if there is none, or if it is unknown. */
  get leader(): MemberFacts | undefined {
    const { members } = this;
    const settled = members.filter(({ isSettled }) => isSettled);
    // A leader that is busy or disconnected does not know yet that a later term has started.
    const [shown] = settled
      .filter(({ view }) => view?.isAlive && view.role === 'LEADER')
      .toSorted((a, b) => (b.view!.leadershipTermId ?? -1) - (a.view!.leadershipTermId ?? -1));
    if (shown !== undefined) {
      return shown;
    }
    // A killed leader does not log that. It is considered the leader for as long as a quorum follows it.
    return settled.find((leader) => members.filter((member) => follows(member, leader)).length >= this.quorum);
  }

  /** The member whose files show the replicated state best: the leader, or else a follower. */
  get representative(): MemberFacts | undefined {
    return [this.leader, ...this.members].find((member) => member?.view !== undefined && member.isSettled);
  }

  /** A member that is in an election. */
  get witness(): MemberFacts | undefined {
    return this.members.find(({ isElecting }) => isElecting);
  }

  /** Whether there is certainly no leader, because too few members could be following one. */
  get isLeaderless(): boolean {
    const { members, quorum, size, witness } = this;
    const out = members.filter(
      (member) => member.isElecting || (member.isGone(witness) && (member.view ?? member.lines[0]) !== undefined),
    );
    // For a single member without driver files, it is unknown whether the cluster has other members.
    const isComplete = members.length > 1 || members[0]?.driver !== undefined;
    return isComplete && size - out.length < quorum;
  }

  /** Returns the id of the member that led a term; undefined if no log contains it. */
  leaderOfTerm(termId: number): number | undefined {
    return this.lines
      .findLast((line) => line.number('leadershipTermId') === termId && (line.number('leaderId') ?? -1) >= 0)
      ?.number('leaderId');
  }

  #reportsInLines(): Report[] {
    return this.lines.filter(isReport).map((line) => {
      const { memberId, source, text, timeMs } = line;
      return {
        source,
        text,
        timeMs,
        isOfService: text.includes('HANDLER_FAILED'),
        member: this.members.find(({ id }) => id === memberId),
      };
    });
  }
}

/** Omits the lines that each member logged before its last start. */
function sinceStart(lines: readonly LogLine[]): LogLine[] {
  const starts = new Map<number | undefined, number>();
  for (const [index, line] of lines.entries()) {
    if (line.name === 'NEW_ELECTION' && line.field('reason') === NODE_STARTED) {
      starts.set(line.memberId, index);
    }
  }
  return lines.filter(({ memberId }, index) => index >= (starts.get(memberId) ?? 0));
}

function senderOf(line: LogLine): number | undefined {
  return Object.hasOwn(SENDER, line.name) ? line.number(SENDER[line.name]!) : undefined;
}

/** Whether a member follows a leader, or is that leader. */
function follows(member: MemberFacts, leader: MemberFacts): boolean {
  if (member.electionState === undefined) {
    // Only the log of the leader shows this: followers send it their positions.
    return leader.heard.get(member.id)?.name === 'APPEND_POSITION';
  }
  return member.isSettled && leaderOf(member) === leader.id;
}

/** Releases before 1.53 do not log the leader of an election. */
function leaderOf(member: MemberFacts): number | undefined {
  const isLeader = member.last('ROLE_CHANGE')?.newState === 'LEADER';
  return (
    member.last('ELECTION_STATE_CHANGE')?.number('leaderId') ??
    (isLeader ? member.id : member.last('NEW_LEADERSHIP_TERM')?.number('leaderId'))
  );
}

/** Whether a line contains a reason, or is not part of the event log. */
function isReport(line: LogLine): boolean {
  return line.name === '' || Boolean(line.field('reason')) || line.field('errorMessage') !== undefined;
}

function reportsInFiles(member: MemberFacts): Report[] {
  const { archive, driver, view } = member;
  const components = [view, ...(view?.services ?? []), archive, driver].flatMap((component) => component ?? []);
  return components.flatMap((component) => {
    const origin = { source: `error log in ${component.directory}`, member, isOfService: 'serviceId' in component };
    return component.errors.map(({ lastMs, text }) => ({ ...origin, text, timeMs: lastMs }));
  });
}
