/*
 * The name of a client is the alias of the channel at which it receives answers. The log and the snapshots of the cluster have
 * that channel, so every member knows the name, also after a change of leader. The `clientInfo` of the session protocol only
 * reaches the leader that opens the session.
 */

/** The maximum number of characters in the name of a client, as for `clientName` of a cluster client. */
export const MAX_CLIENT_NAME_LENGTH = 100;

const ALIAS = /[?|]alias=([^|]+)/;

/** Adds the name of a client to a channel that has other parameters. */
export function withClientName(channel: string, name: string): string {
  // By way of UTF-8, because `encodeURIComponent` refuses half of a surrogate pair.
  return `${channel}|alias=${encodeURIComponent(new TextDecoder().decode(new TextEncoder().encode(name)))}`;
}

/** Returns the name in the response channel of a session, which may be any text; undefined if there is none. */
export function clientNameIn(responseChannel: string): string | undefined {
  const alias = ALIAS.exec(responseChannel)?.[1];
  try {
    return alias && decodeURIComponent(alias).slice(0, MAX_CLIENT_NAME_LENGTH);
  } catch {
    return alias?.slice(0, MAX_CLIENT_NAME_LENGTH);
  }
}
