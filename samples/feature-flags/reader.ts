import { createHash } from 'node:crypto';
import type { ServiceClient } from 'aeron-ts/kit';
import type { Flags, flagStore } from './flags.ts';

/** Loads the flags, and keeps them current until the client closes. Returns a function that decides without a call. */
export async function readFlags(
  store: ServiceClient<typeof flagStore>,
  onError: (error: unknown) => void = console.error,
): Promise<(name: string, user: string) => boolean> {
  let flags = await store.all();
  const follow = async () => {
    for await (const newest of store.follow('flags', { after: 0, onGap() {} })) flags = newest;
  };
  follow().catch(onError);
  return (name, user) => decide(flags, name, user);
}

/** A user has a fixed place for each flag, so those who have a feature keep it when its share grows. */
export function decide(flags: Flags, name: string, user: string): boolean {
  const flag = flags.get(name);
  if (flag === undefined) return false;
  const place = createHash('sha256').update(`${name}:${user}`).digest().readUInt32BE() / 2 ** 32;
  return flag.users.includes(user) || 100 * place < flag.percent;
}
