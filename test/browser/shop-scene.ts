import { connect, type ServiceClient } from '../../src/kit/mod.ts';
import { MemberProcesses } from '../kit/member-processes.ts';
import type { shop } from '../kit/shop.ts';
import { freePort } from '../ports.ts';
import type { Place } from '../robustness/place.ts';

export interface ShopScene {
  readonly members: MemberProcesses;
  /** The address of the console, with the token of an operator. */
  readonly url: string;
  readonly readerUrl: string;
  /** Connects a client, which is closed with the place. */
  client(name?: string): Promise<ServiceClient<typeof shop>>;
}

/** Starts three members of the shop of docs/build/services.md, and `aeron console` for them. */
export async function openShop(place: Place): Promise<ShopScene> {
  const members = new MemberProcesses(place, 3);
  await Promise.all([0, 1, 2].map((id) => members.start(id, '../browser/shop-member-main')));
  const words = ['console', '--listen', `127.0.0.1:${freePort()}`, members.dir];
  const child = place.aeron(words);
  const urlIn = async (line: RegExp) => / (http:\S+)/.exec(await child.line(line))![1]!;
  return {
    members,
    url: await urlIn(/^The console is at /),
    readerUrl: await urlIn(/^For readers/),
    async client(name) {
      const client = await connect<typeof shop>({ members: members.members, name, timeouts: 'upstream' });
      place.onClear(() => client.close());
      return client;
    },
  };
}
