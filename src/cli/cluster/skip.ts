import { skipCall } from '../../operations/internal.ts';
import { type AdminLine, adminOptionsOf } from '../admin-options.ts';
import { UsageError } from '../arguments.ts';

/** Longer than the five minutes for which Kubernetes delays the restart of a container that keeps crashing. */
const TIMEOUT_MS = 900_000;

/** `aeron skip <members> <call>`. */
export async function skip(line: AdminLine<{ force: boolean; timeout: number }>): Promise<number> {
  const [members, call, ...rest] = line.words;
  if (members === undefined || call === undefined || rest.length > 0) {
    throw new UsageError(
      'needs all members and the call that their logs name, as in: aeron skip a:9000,b:9000,c:9000 8352.0',
    );
  }
  const { force, timeout = TIMEOUT_MS } = line.flags;
  const { credentials, signal } = await adminOptionsOf(line);
  await skipCall({
    members,
    credentials,
    call,
    force,
    timeoutMs: timeout,
    signal,
    onProgress: (text) => console.error(text),
  });
  console.log(`Call ${call} is skipped on ${members}. Standbys and later backups get the skip from the members.`);
  console.error('If the service runs from a release, the handler stays suspended until you roll back or deploy a fix.');
  return 0;
}
