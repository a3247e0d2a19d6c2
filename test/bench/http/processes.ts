import type { Child } from '../../interop/child.ts';
import { MemberProcesses } from '../../kit/member-processes.ts';
import type { Place } from '../../robustness/place.ts';

export interface Server {
  readonly child: Child;
  readonly url: string;
}

/** Starts one member, and a process for each kind of HTTP server. */
export async function startProcesses(
  place: Place,
  kinds: ReadonlyArray<'gateway' | 'plain'>,
): Promise<{ member: Child; servers: Server[] }> {
  const cluster = new MemberProcesses(place, 1);
  await cluster.start(0, '../bench/http/member-main');
  const servers = kinds.map(async (kind) => {
    const args = [`kind=${kind}`, `member=${cluster.members[0]}`];
    const child = place.node('test/bench/http/server-main.js', args, { AERON_DIR: place.directory() });
    place.onClear(() => child.finish());
    return { child, url: await child.line(/^http/, 120_000) };
  });
  return { member: cluster.processes[0]!, servers: await Promise.all(servers) };
}
