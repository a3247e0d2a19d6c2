import { AeronError, printable } from '../../agrona/internal.ts';
import type { ChangeOptions, ClusterStatus } from '../../operations/internal.ts';

/** What a change waits for is shown when it has taken this long, and then at most once in this time, in milliseconds. */
const PROGRESS_MS = 1000;

/** Prints the progress and the result of a request to the leader. Returns the exit code. */
export async function printChange(change: (options: ChangeOptions) => Promise<string>): Promise<number> {
  let last = '';
  let nextMs = Date.now() + PROGRESS_MS;
  const onProgress = (text: string) => {
    if (text !== last && Date.now() >= nextMs) {
      last = text;
      nextMs = Date.now() + PROGRESS_MS;
      console.error(`Waiting: ${text}`);
    }
  };
  try {
    console.log(await change({ onProgress }));
    return 0;
  } catch (error) {
    if (!AeronError.is(error) || error.code !== 'CHANGE_REFUSED') {
      throw error;
    }
    console.error(`Refused: ${error.message}`);
    return 1;
  }
}

export function printMembers({ leaderMemberId, members }: ClusterStatus): void {
  for (const { id, endpoints } of members) {
    console.log(printable(`${id}  ${endpoints.ingress}${id === leaderMemberId ? '  leader' : ''}`));
  }
}
