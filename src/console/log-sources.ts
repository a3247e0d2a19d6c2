import { dirname } from 'node:path';
import type { MemberView, Observation } from '../observe/mod.ts';
import type { LogReader } from './log-reader.ts';
import { type LogSource, memberName } from './view/mod.ts';

/** The owners of logs in the order of preference. The leader comes late, because its disk is the one that every call waits for. */
const ROLES = ['follower', 'running', 'leader', 'not running'] as const;

/** Returns the logs on this machine by the name of their service, and for each service the best one to read first. */
export function sourcesOf({ members }: Observation, reader: LogReader): LogSource[] {
  const owners = new Map<string, MemberView | undefined>([
    ...reader.directories.map((directory) => [directory, undefined] as const),
    ...members.map((member) => [dirname(member.directory), member] as const),
  ]);
  return [...owners]
    .flatMap(([directory, member]) => {
      const service = reader.serviceIn(directory);
      const role = roleOf(member);
      const owner = member === undefined ? 'a copy' : `${memberName(member)}, ${role}`;
      return service === undefined ? [] : [{ source: { directory, service, owner }, rank: ROLES.indexOf(role) }];
    })
    .sort((a, b) => a.source.service.localeCompare(b.source.service) || a.rank - b.rank)
    .map(({ source }) => source);
}

function roleOf(member: MemberView | undefined): (typeof ROLES)[number] {
  if (member?.isAlive !== true) {
    return 'not running';
  }
  const isSettled = member.electionState === 'CLOSED';
  return member.role === 'LEADER' ? 'leader' : member.role === 'FOLLOWER' && isSettled ? 'follower' : 'running';
}
