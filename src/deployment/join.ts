import { messageOf } from '../agrona/internal.ts';
import type { Survey } from '../operations/internal.ts';
import type { Operation } from './operation.ts';
import { failure } from './program.ts';
import type { Instance } from './runtime.ts';
import type { Supervisor } from './supervisor.ts';

/** Whether the target has this member at an address at which the serving cluster does not. */
export function mustJoin({ deployment }: Operation, { members }: Survey, { memberId }: Instance): boolean {
  return members.length > 0 && members.find(({ id }) => id === memberId)?.address !== deployment.members[memberId!];
}

/** Adds a member to the cluster, in place of one with the same number on a machine that is gone. */
export async function join(
  operation: Operation,
  supervisor: Supervisor,
  survey: Survey,
  member: Instance,
): Promise<void> {
  const { deployment, operator } = operation;
  const id = member.memberId!;
  const address = deployment.members[id]!;
  const old = survey.members.find((each) => each.id === id);
  const difference = `the target has member ${id} at ${address}, and the cluster ${old ? `at ${old.address}` : 'has none'}`;
  if (old?.answers) {
    throw failure(
      `${difference}, where it is running. To replace that machine, shut it down first. Otherwise correct the target`,
    );
  }
  if (!operation.membersJoin) {
    throw failure(`${difference}. To let it join, add AERON_CLUSTER_JOIN=true to the target's member.env`);
  }
  await operation.confirm(`Add member ${id} at ${address}${old ? `, in place of ${old.address}` : ''}?`, difference);
  if (old !== undefined) {
    operator.report(`The leader says: ${await operation.call('removeMember', id)}.`);
  }
  await supervisor.start(member, operation.version);
  try {
    operator.report(`The leader says: ${await operation.call('addMember', id)}.`);
  } catch (cause) {
    await supervisor.blame([member]);
    throw failure(`member ${id} has not joined, so the cluster lacks a member: ${messageOf(cause)}`, { cause });
  }
  await supervisor.untilReady([member]);
}
