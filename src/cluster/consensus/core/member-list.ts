/** An entry of the log that says who the members are. It counts as soon as a member has it, committed or not. */
export interface MemberList {
  readonly leadershipTermId: number;
  /** The position at which the entry ends. */
  readonly logPosition: number;
  /** A random number that is drawn for the first list of a cluster. It tells the data of clusters apart. */
  readonly origin: number;
  /** The members, in the format of the option `clusterMembers`. */
  readonly members: string;
}

/** The origin of a cluster whose members were never changed. */
export const NO_ORIGIN = 0;

/** The maximum number of members that a cluster can grow to. */
export const MAX_MEMBERS = 15;

/** Leaves out hosts that are the same as in the endpoint before, because a list has to fit into one frame of the log. */
export function shortenMembers(members: string): string {
  return mapEndpoints(members, (host, port, lastHost) => (host === lastHost ? port : host + port));
}

/** Reverts `shortenMembers`. */
export function expandMembers(members: string): string {
  return mapEndpoints(members, (host, port, lastHost) => (host || lastHost) + port);
}

function mapEndpoints(members: string, map: (host: string, port: string, lastHost: string) => string): string {
  let lastHost = '';
  return members.replace(/(?<=,)([^,|]*)(:\d+)(?=[,|]|$)/g, (_, host: string, port: string) => {
    const endpoint = map(host, port, lastHost);
    lastHost = host || lastHost;
    return endpoint;
  });
}
