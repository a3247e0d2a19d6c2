import { NULL_VALUE, printable } from '../../agrona/internal.ts';
import type { Change } from '../../cluster/consensus/mod.ts';

import { ShutdownSignalBarrier } from '../../launch/internal.ts';
import { ClusterOperator, type ListedMembers } from '../../operations/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import { RestartSteps } from '../restart-steps.ts';
import { consensusEndpoints } from './backup.ts';

/** What a change waits for is shown when it has taken this long, and then at most once in this time, in milliseconds. */
const PROGRESS_MS = 1000;

/** `aeron members <members> [add <id> <address> | remove <id> | lead <id> | steps <members>]`: lists the members of a cluster, or changes them. */
export async function members({ words }: CommandLine): Promise<number> {
  const [addresses, ...request] = words;
  if (addresses === undefined) {
    throw new UsageError('needs the address of at least one member, as in: aeron members a:9000,b:9000');
  }
  const steps = request[0] === 'steps' && request.length === 2 ? new RestartSteps(addresses, request[1]!) : undefined;
  const change = steps === undefined ? parseChange(request) : undefined;
  const endpoints = consensusEndpoints(addresses);
  const barrier = new ShutdownSignalBarrier();
  try {
    if (steps !== undefined) {
      return await steps.check(barrier.abortSignal);
    }
    await using operator = await ClusterOperator.connect(nativePlatform(), endpoints, barrier.abortSignal);
    const listed = await operator.list();
    if (change === undefined) {
      console.log(describe(listed));
      return 0;
    }
    if (change.type !== 'addMember' && !listed.members.some(({ id }) => id === change.memberId)) {
      console.error(`There is no member ${change.memberId}. The members are:\n${describe(listed)}`);
      return 1;
    }
    const { status, text } = await operator.change(listed, change, newProgressPrinter());
    if (status !== 'DONE') {
      console.error(`Refused: ${printable(text)}`);
      return 1;
    }
    console.log(printable(text));
    return 0;
  } catch (error) {
    if (barrier.abortSignal.aborted) {
      console.error('Stopped. A change that is in the log already will still be made: list the members to see.');
      return 1;
    }
    throw error;
  } finally {
    barrier.release();
  }
}

function parseChange([verb, id, ...rest]: readonly string[]): Change | undefined {
  if (verb === undefined) {
    return undefined;
  }
  const memberId = /^\d{1,9}$/.test(id ?? '') ? Number(id) : NULL_VALUE;
  if (memberId !== NULL_VALUE && verb === 'add' && rest.length === 1) {
    const endpoints = rest[0]!.includes(',') ? rest[0]! : endpointsAt(rest[0]!);
    return { type: 'addMember', memberId, endpoints };
  }
  if (memberId !== NULL_VALUE && (verb === 'remove' || verb === 'lead') && rest.length === 0) {
    return { type: verb === 'remove' ? 'removeMember' : 'handOver', memberId };
  }
  const given = [verb, id, ...rest].join(' ').trim();
  throw new UsageError(
    `'${given}' must be like 'add 3 d:9000', 'remove 3' or 'lead 3', with the number of a member, or 'steps' with the new list of members`,
  );
}

/** The endpoints of a member of `serve`, which uses five consecutive ports. */
function endpointsAt(address: string): string {
  const [, host, port] = /^([^/\s]+):(\d+)$/.exec(address) ?? [];
  if (host === undefined) {
    throw new UsageError(`'${address}' must have a host and a port, as in d:9000`);
  }
  return Array.from({ length: 5 }, (_, offset) => `${host}:${Number(port) + offset}`).join();
}

function describe({ leaderMemberId, members }: ListedMembers): string {
  const lines = members.map(
    ({ id, endpoints }) => `${id}  ${endpoints.ingress}${id === leaderMemberId ? '  leader' : ''}`,
  );
  return lines.map((line) => printable(line)).join('\n');
}

function newProgressPrinter(): (text: string) => void {
  let last = '';
  let nextMs = Date.now() + PROGRESS_MS;
  return (text) => {
    if (text !== last && Date.now() >= nextMs) {
      last = text;
      nextMs = Date.now() + PROGRESS_MS;
      console.error(`Waiting: ${printable(text)}`);
    }
  };
}
