import assert from 'node:assert/strict';
import { execSync } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { connect, type ServeOptions, serve } from '../../src/kit/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { ownPorts } from '../ports.ts';
import { Place, rejection } from '../robustness/place.ts';
import { ledger } from './ledger.ts';

interface Stop {
  readonly damage?: (directory: string) => void;
  readonly mistake?: Partial<Pick<ServeOptions, 'members' | 'node'>>;
  readonly advice: RegExp;
  /** Gets the first group of `advice`. The next start is without the mistake. */
  readonly follow?: (printed: string) => unknown;
}

// Damage to the files of the engine is in test/cluster/consensus/ways-out.slow.test.ts.
describe('A member of a service that refuses to start', () => {
  const place = new Place();
  afterEach(() => place.clear());

  it('serves with all its data when its advice is followed', async (t) => {
    const members = [`localhost:${ownPorts()}`];
    const options = { member: 0, members, dir: place.directory(), snapshotOnStop: false };
    const stops: readonly Stop[] = [
      { damage: (at) => rmSync(join(at, 'member-count')), advice: /such as: (echo .*)$/, follow: execSync },
      {
        damage: (at) => writeFileSync(join(at, 'cluster/replay-digests'), '{'),
        advice: /(\S+replay-digests) is damaged.*delete the file/,
        follow: rmSync,
      },
      {
        damage: () => t.mock.method(nativePlatform().files, 'usableSpace', () => 1024 * 1024),
        advice: /a member needs at least 40: give a container more with --shm-size/,
        follow: () => t.mock.restoreAll(),
      },
      { mistake: { members: [...members, `localhost:${ownPorts() + 5}`] }, advice: /list the same members as before/ },
      {
        mistake: { node: { consensusModule: { clusterId: 77 } } },
        advice: /belongs to clusterId=\d+, not to clusterId=77/,
      },
    ];
    let balance = 0n;
    const deposit = async () => {
      await using _member = await serve(ledger, options);
      await using client = await connect<typeof ledger>({ members });
      assert.deepEqual(await client.deposit({ account: 'ada', amount: 1n }), { balance: ++balance });
    };
    await deposit();
    for (const { damage, mistake, advice, follow } of stops) {
      damage?.(join(options.dir, 'ledger-0'));
      const { message } = await rejection(serve(ledger, { ...options, ...mistake }).then(({ closed }) => closed));
      assert.match(message, advice);
      follow?.(advice.exec(message)![1]!);
      await deposit();
    }
  });
});
