import type { DriverView } from '../observation.ts';
import {
  consensusEndpoints,
  consensusPublications,
  endpointOf,
  findImage,
  listensOn,
  publicationEvidence,
  receiveChannels,
} from './consensus-streams.ts';
import type { Evidence, LogLine } from './event-log.ts';
import type { Facts, MemberFacts } from './facts.ts';
import { capitalize, type Finding, joinWords, nameMembers } from './rule.ts';

/** The maximum number of bytes in flight between two drivers while they are being read. */
const IN_FLIGHT_LENGTH = 4096;
/** If the sender was observed later than this after the receiver, their positions cannot be compared. */
const IN_FLIGHT_MS = 100;
/** Smaller differences may come from the clocks of the two machines. */
const CLOCK_DIFFERENCE_MS = 1000;

export function findWrongEndpoints({ members }: Facts): Finding[] {
  const observed = members.filter(isObserved);
  return observed.flatMap((member) => {
    const publications = consensusPublications(member.driver);
    const lost = publications.filter(({ channel }) => !observed.some(({ driver }) => listensOn(driver, channel)));
    const missed = observed.filter(
      ({ driver }) =>
        driver !== member.driver &&
        !publications.some((each) => listensOn(driver, each.channel) || findImage(driver, each) !== undefined),
    );
    if (lost.length === 0 || missed.length === 0) {
      return [];
    }
    const endpoints = joinWords(lost.map(({ channel }) => endpointOf(channel) ?? channel));
    return [
      {
        sentence: `${capitalize(nameMembers([member]))} sends to ${endpoints}, where no member listens, and nothing to ${nameMembers(missed)}.`,
        advice: 'Give all members the same clusterMembers (aeron.cluster.members), with their actual addresses.',
        // Members that all have a leader may also be those of two clusters with the same id.
        isNote: observed.every(({ isSettled }) => isSettled),
        evidence: [
          ...lost.map((publication) => publicationEvidence(member.driver, publication)),
          ...missed.flatMap(({ driver }) =>
            receiveChannels(driver)
              .filter((label) => consensusEndpoints(driver).has(endpointOf(label)))
              .map((text) => ({ source: `${driver.directory}/cnc.dat`, text })),
          ),
        ],
      },
    ];
  });
}

/** Finds connections that fail in one or both directions, between a member in an election and another running member. */
export function findBrokenLinks({ leader, members }: Facts): Finding[] {
  return members
    .filter(isCanvassing)
    .flatMap((member) =>
      members
        .filter(
          (other) => other !== member && other.isRunning !== false && !(isCanvassing(other) && other.id < member.id),
        )
        .flatMap((other) =>
          isObserved(member) && isObserved(other)
            ? findInDrivers(member, other)
            : findInLogs(member, other, other === leader || isCanvassing(other)),
        ),
    );
}

/** Finds members on other machines whose drivers no longer answer that of the leader. */
export function findUnreachableMembers({ leader, members, size }: Facts): Finding[] {
  const driver = leader?.driver;
  if (driver === undefined || members.length === size) {
    return [];
  }
  const publications = consensusPublications(driver);
  // Without a receiver, a driver allows no more than it has sent.
  const connected = publications.filter(({ limit = Infinity, sentPosition = 0 }) => limit > sentPosition);
  const lost = new Map(publications.map((publication) => [endpointOf(publication.channel), publication]));
  for (const { channel } of connected) {
    lost.delete(endpointOf(channel));
  }
  return [...lost].map(([endpoint, publication]) => ({
    sentence: `The leader, member ${leader!.id}, gets no answer from the member with the consensus endpoint ${endpoint}.`,
    advice:
      'Start that member. If it is running, run `aeron doctor` on its machine, and check the network between the two.',
    evidence: [publicationEvidence(driver, publication)],
  }));
}

/** Whether a member is requesting the positions of all others, which it does several times per second. */
function isCanvassing({ electionState, isRunning }: MemberFacts): boolean {
  return isRunning !== false && electionState === 'CANVASS';
}

type Observed = MemberFacts & { readonly driver: DriverView };

function isObserved(member: MemberFacts): member is Observed {
  return member.isRunning === true && member.driver !== undefined;
}

function findInDrivers(a: Observed, b: Observed): Finding[] {
  const links = [...readLink(a, b), ...readLink(b, a)];
  const [broken, other] = links.filter(({ hasLoss }) => hasLoss);
  if (broken === undefined) {
    return [];
  }
  const sentence =
    other === undefined
      ? `Messages from member ${broken.from} do not reach member ${broken.to}${links.length > 1 ? ', but those in the other direction arrive' : ''}`
      : `Messages between members ${a.id} and ${b.id} are lost in both directions`;
  return [
    describeLink(
      sentence,
      links.flatMap(({ evidence }) => evidence),
    ),
  ];
}

/** One direction of the connection between two members. */
interface Link {
  readonly from: number;
  readonly to: number;
  readonly hasLoss: boolean;
  readonly evidence: readonly Evidence[];
}

/** Compares the data sent by one member with the data received by the other; empty if it does not send to the other one. */
function readLink(from: Observed, to: Observed): Link[] {
  const publication = consensusPublications(from.driver).find(({ channel }) => listensOn(to.driver, channel));
  if (publication === undefined) {
    return [];
  }
  const { sentPosition = 0, sessionId } = publication;
  const position = findImage(to.driver, publication)?.position;
  const received = position === undefined ? 'nothing received' : `received up to ${position}`;
  return [
    {
      from: from.id,
      to: to.id,
      hasLoss:
        position === undefined ||
        (sentPosition - position > IN_FLIGHT_LENGTH && from.observedMs - to.observedMs <= IN_FLIGHT_MS),
      evidence: [
        publicationEvidence(from.driver, publication),
        { source: `${to.driver.directory}/cnc.dat`, text: `member ${to.id}: session ${sessionId}, ${received}` },
      ],
    },
  ];
}

/**
 * Without the counters of both drivers, the messages logged by the two members are used.
 * @param doesSend whether the other member sends to all members: followers only send to their leader
 */
function findInLogs(member: MemberFacts, other: MemberFacts, doesSend: boolean): Finding[] {
  const begin = member.last('ELECTION_STATE_CHANGE');
  const heard = member.heard.get(other.id);
  const wasHeard = other.heard.get(member.id);
  const last = other.lines.at(-1);
  // The other member must have logged something since then; otherwise it may not be running any more.
  if (begin === undefined || last === undefined || last.timeMs <= begin.timeMs + CLOCK_DIFFERENCE_MS) {
    return [];
  }
  const isHeard = heard !== undefined && heard.timeMs > begin.timeMs;
  const isAnswered = wasHeard !== undefined && wasHeard.timeMs > begin.timeMs + CLOCK_DIFFERENCE_MS;
  const evidence = [begin, heard, wasHeard].filter((line): line is LogLine => line !== undefined);
  if (doesSend && !isHeard && isAnswered) {
    const what = `Member ${member.id} is looking for a leader and receives nothing from member ${other.id}, which does receive its messages`;
    return [describeLink(what, evidence)];
  }
  const logsMessages = other.last('CANVASS_POSITION') !== undefined;
  return isHeard && !isAnswered && logsMessages
    ? [
        describeLink(
          `Member ${member.id} receives messages from member ${other.id}, but its own messages do not arrive there`,
          evidence,
        ),
      ]
    : [];
}

function describeLink(sentence: string, evidence: readonly Evidence[]): Finding {
  return {
    sentence: `${sentence}.`,
    advice:
      'Check the firewalls and routes between their consensus endpoints, for UDP and in both directions, and the addresses ' +
      'in clusterMembers.',
    evidence,
  };
}
