import { withMissingBrackets } from '../../protocol/internal.ts';
import type { MemberDirectory } from '../files/mod.ts';
import { ClusterError } from './errors.ts';

/** The endpoints of a member, as `clusterMembers` gives them: host and port, or a name for the name resolver. */
export interface MemberEndpoints {
  /** The endpoint for messages of clients. */
  readonly ingress: string;
  /** The endpoint for consensus messages of the other members. */
  readonly consensus: string;
  /** The endpoint for the live log. */
  readonly log: string;
  /**
   * The endpoint for a replay of the log, with which the member catches up; with port 0, the system chooses the port.
   */
  readonly catchup: string;
  /** The endpoint for control requests to the archive of the member. */
  readonly archive: string;
  /** The archive's endpoint for replication by response channels; undefined when that is not used. */
  readonly archiveResponse: string | undefined;
  /** The endpoint for egress by response channels; undefined when that is not used. */
  readonly egressResponse: string | undefined;
}

/*
 *     clusterMembers = member *("|" member)
 *     member         = id "," ingress "," consensus "," log "," catchup "," archive
 *                      ["," archive response ["," egress response]]
 */

const FIELDS = ['ingress', 'consensus', 'log', 'catchup', 'archive', 'archive response', 'egress response'] as const;
const REQUIRED_FIELDS = 5;
const ID_MAX = 0x7fff_ffff;

interface ListedMember {
  readonly id: number;
  readonly endpoints: MemberEndpoints;
}

/** A parsed list in the format of the option `clusterMembers`. */
export class Members {
  /** The members, in the order given. */
  readonly all: readonly ListedMember[];
  /** The number of members that form a majority. */
  readonly quorum: number;

  private constructor(all: readonly ListedMember[]) {
    this.all = all;
    this.quorum = (all.length >> 1) + 1;
  }

  /** The latest list of a member; undefined if the members have never changed. A damaged file is rewritten from the log. */
  static read(directory: MemberDirectory): Members | undefined {
    const text = directory.read('members');
    try {
      return text === undefined ? undefined : Members.parse(text);
    } catch {
      return undefined;
    }
  }

  /** @throws ClusterError INVALID_CLUSTER_MEMBERS for a missing, superfluous or invalid field, or a repeated id */
  static parse(value: string): Members {
    const texts = withoutTrailingEmpty(value.split('|'));
    if (texts.length === 0) {
      throw invalidMembers(value, 'it lists no member');
    }
    const members: ListedMember[] = [];
    for (const text of texts) {
      const member = parseMember(text, value);
      if (members.some(({ id }) => id === member.id)) {
        throw invalidMembers(value, `member id ${member.id} is listed twice`);
      }
      members.push(member);
    }
    return new Members(members);
  }
}

/**
 * Parses the option `memberEndpoints`, which has the endpoints of one member.
 * @throws ClusterError INVALID_CLUSTER_MEMBERS
 */
export function parseMemberEndpoints(value: string): MemberEndpoints {
  return parseEndpoints(value.split(','), value, value);
}

function parseMember(text: string, value: string): ListedMember {
  const [idText, ...endpoints] = text.split(',');
  const id = Number(idText);
  if (!/^\d+$/.test(idText!) || id > ID_MAX) {
    throw invalidMembers(value, `member id '${idText}' must be a number from 0 to ${ID_MAX}`);
  }
  return { id, endpoints: parseEndpoints(endpoints, text, value) };
}

function parseEndpoints(fields: readonly string[], text: string, value: string): MemberEndpoints {
  const endpoints = withoutTrailingEmpty(fields);
  if (endpoints.length < REQUIRED_FIELDS) {
    throw invalidMembers(value, `'${text}' has no ${FIELDS[endpoints.length]} endpoint`);
  }
  if (endpoints.length > FIELDS.length) {
    throw invalidMembers(value, `'${text}' has ${endpoints.length} endpoints instead of at most ${FIELDS.length}`);
  }
  endpoints.forEach((endpoint, index) => {
    checkEndpoint(endpoint, FIELDS[index]!, text, value);
  });
  const [ingress, consensus, log, catchup, archive, archiveResponse, egressResponse] = endpoints;
  return {
    ingress: ingress!,
    consensus: consensus!,
    log: log!,
    catchup: catchup!,
    archive: archive!,
    archiveResponse,
    egressResponse,
  };
}

/** Checks the port. An endpoint without one is a name for the name resolver. */
function checkEndpoint(endpoint: string, field: string, text: string, value: string): void {
  if (endpoint === '' || /\s/.test(endpoint)) {
    throw invalidMembers(value, `the ${field} endpoint '${endpoint}' in '${text}' is invalid`);
  }
  const bracketed = withMissingBrackets(endpoint);
  if (bracketed !== undefined) {
    throw invalidMembers(value, `the IPv6 ${field} endpoint '${endpoint}' in '${text}' needs brackets: ${bracketed}`);
  }
  const colon = endpoint.lastIndexOf(':');
  const port = endpoint.slice(colon + 1);
  if (colon >= 0 && !endpoint.endsWith(']') && !(/^\d{1,5}$/.test(port) && Number(port) <= 0xffff)) {
    throw invalidMembers(
      value,
      `port '${port}' of the ${field} endpoint '${endpoint}' in '${text}' must be from 0 to 65535`,
    );
  }
}

/** Java's `split` drops empty fields at the end, so upstream accepts them there. */
function withoutTrailingEmpty(parts: readonly string[]): string[] {
  let length = parts.length;
  while (length > 0 && parts[length - 1] === '') {
    length--;
  }
  return parts.slice(0, length);
}

export function invalidMembers(value: string, what: string): ClusterError {
  return new ClusterError(
    'INVALID_CLUSTER_MEMBERS',
    `clusterMembers '${value}' is invalid: ${what}; each member is 'id,ingress,consensus,log,catchup,archive' with ` +
      "endpoints as 'host:port', with '|' between members (aeron.cluster.members, AERON_CLUSTER_MEMBERS)",
  );
}
