/** Names the members that a leader has waited for in vain when it stopped the cluster. */
export function describeUnconfirmedStop(memberIds: readonly number[]): string {
  const members = `member${memberIds.length > 1 ? 's' : ''} ${memberIds.join(', ')}`;
  return `${members} did not confirm the stop, and may still be running or lack the latest snapshot`;
}

/** Finds that text in an entry of the leader's error log. */
export function findUnconfirmedStop(entry: string): string | undefined {
  return /members? [\d, ]+ did not confirm the stop.*/.exec(entry)?.[0];
}
