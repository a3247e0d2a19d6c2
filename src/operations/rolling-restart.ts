import type { Survey } from './cluster-health.ts';
import { type Waiter, waitUntil } from './waiter.ts';

/** The time that a member gets after catching up to compare its digests with those of the others. */
export const COMPARISON_MS = 1500;

export interface RestartedCluster {
  /** Takes or renews the restart lock. Returns false if too few members answer, and throws if another command has it. */
  lock(): Promise<boolean>;
  survey(): Promise<Survey>;
  /** Resolves once the old process has exited. */
  restart(id: number, isLeader: boolean): Promise<void>;
  /** Called when a restarted member has caught up. It throws to end the rolling restart. */
  verify(id: number): Promise<void>;
}

/**
 * The rolling restart of `aeron rollout` and `aeron up`: one member at a time, and the leader last. A member stops only if a survey
 * under the restart lock has found no problem, and the others keep a quorum.
 * @returns the members that were not restarted, because the quorum needs them
 */
export async function restartInTurn(
  cluster: RestartedCluster,
  ids: readonly number[],
  waiter: Waiter,
): Promise<readonly number[]> {
  let left = ids;
  while (left.length > 0) {
    const survey = await untilHealthy({ survey: () => lockAndSurvey(cluster) }, waiter);
    left = left.filter((id) => survey.members.some((member) => member.id === id));
    if (left.length === 0 || !canSpareOne(survey)) {
      break;
    }
    const id = left.find((each) => each !== survey.leaderMemberId) ?? left[0]!;
    await cluster.restart(id, id === survey.leaderMemberId);
    await untilHealthy(cluster, waiter);
    waiter.report(`Member ${id} has caught up.`);
    await cluster.verify(id);
    left = left.filter((each) => each !== id);
  }
  return left;
}

export async function untilHealthy(cluster: Pick<RestartedCluster, 'survey'>, waiter: Waiter): Promise<Survey> {
  let survey: Survey | undefined;
  await waitUntil(waiter, async () => {
    survey = await cluster.survey();
    return survey.problem;
  });
  return survey!;
}

async function lockAndSurvey(cluster: RestartedCluster): Promise<Survey> {
  const isHeld = await cluster.lock();
  const survey = await cluster.survey();
  return isHeld ? survey : { ...survey, problem: survey.problem ?? 'too few members have confirmed the restart lock' };
}

/** A cluster of one or two members has none to spare even when it is whole, so it pauses for each restart. */
function canSpareOne({ members }: Survey): boolean {
  const answering = members.filter(({ answers }) => answers).length;
  return answering === members.length || answering - 1 > members.length / 2;
}
