/** Which members are wrong in a difference: this one, others, or it is unknown, because no majority agrees. */
export type Wrong = 'this' | 'unknown' | 'others';

/**
 * Judges the hashes that members have for the same part of the log. A member is wrong if a majority of all members agrees on
 * something else. Returns undefined if none differs from `own`.
 * @param others of the other members whose hash is known
 */
export function whoIsWrong(own: number, others: readonly number[], memberCount: number): Wrong | undefined {
  const all = [own, ...others];
  const majority = all.find((hash) => 2 * all.filter((each) => each === hash).length > memberCount);
  if (others.every((hash) => hash === own)) {
    return undefined;
  }
  return majority === undefined ? 'unknown' : majority === own ? 'others' : 'this';
}
