import type { LogLine } from './event-log.ts';
import type { Facts } from './facts.ts';
import type { Finding } from './rule.ts';

/** Sessions that ended sooner than this have another cause. */
const UNANSWERED_MS = 1000;
/** A parameter that the consensus module adds to the channels of responses to clients. */
const EGRESS = 'rejoin=false';

/** Finds leaders that wait for a client to subscribe to responses until its session times out. */
export function findUnreachableClients({ lines, members }: Facts): Finding[] {
  const connecting = new Map<string, LogLine>();
  let unanswered: readonly [begin: LogLine, end: LogLine] | undefined;
  for (const line of lines) {
    if (
      line.name !== 'CLUSTER_SESSION_STATE_CHANGE' ||
      line.field('action') !== 'CLIENT' ||
      line.number('sessionId')! < 0
    ) {
      continue;
    }
    const session = `${line.memberId} ${line.field('sessionId')}`;
    const begin = connecting.get(session);
    connecting.delete(session);
    if (line.newState === 'CONNECTING') {
      connecting.set(session, line);
    } else if (begin !== undefined && line.newState !== 'CONNECTED' && line.timeMs - begin.timeMs >= UNANSWERED_MS) {
      unanswered = [begin, line];
    }
  }
  if (unanswered === undefined) {
    return [];
  }
  const [{ memberId }] = unanswered;
  const { driver } = members.find(({ id }) => id === memberId)!;
  const channels = (driver?.publications ?? []).filter(
    ({ channel, sendLimit }) => channel.includes(EGRESS) && !sendLimit,
  );
  return [
    {
      sentence: `Session ${unanswered[0].field('sessionId')} was never opened: member ${memberId} could not connect to the response channel of its client.`,
      advice:
        'egressChannel of the client must contain an address of the client that the members can reach (not localhost, unless ' +
        'they are on the same machine), and its UDP port must be open.',
      severity: 'past',
      evidence: [
        ...unanswered,
        ...channels.map(({ channel }) => ({
          source: `${driver!.directory}/cnc.dat`,
          text: `not connected: ${channel}`,
        })),
      ],
    },
  ];
}

export function findSilentClients({ lines }: Facts): Finding[] {
  const dropped = lines.filter(
    (line) => line.name === 'APPEND_SESSION_CLOSE' && line.field('closeReason') === 'TIMEOUT',
  );
  const sessions = [...new Set(dropped.map((line) => line.field('sessionId')))];
  return sessions.length === 0
    ? []
    : [
        {
          sentence:
            `Session ${sessions.at(-1)} was closed, because its client sent nothing for sessionTimeoutNs` +
            `${sessions.length > 1 ? `; so were ${sessions.length - 1} others before it` : ''}.`,
          advice: 'An idle client must send keep-alives more often than that, and close its session when it exits.',
          evidence: dropped.slice(-3),
        },
      ];
}
