import assert from 'node:assert/strict';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';
import { Place, until } from '../robustness/place.ts';
import { issue, MEMBER } from '../security/keys.ts';
import { Hosts } from './hosts.ts';

const PATIENCE_MS = 90_000;

describe('An encrypted cluster with its defaults, on a network that drops fragments', {
  skip: Hosts.obstacle ?? false,
}, () => {
  for (const [network, mtu, length] of [
    ['Google Cloud', 1460, 1344],
    ['VXLAN', 1450, 1344],
    ['WireGuard', 1420, 1344],
    ['Tailscale', 1280, 1184],
  ] as const) {
    it(`takes large calls, a snapshot copy, a failover and a backup at the MTU of ${network}`, async (test) => {
      const place = new Place();
      test.after(() => place.clear());
      const hosts = Hosts.create(place);
      const add = (number: number, key: object) => {
        const variables = { AERON_CREDENTIALS: JSON.stringify(key), AERON_ARCHIVE_SEGMENT_FILE_LENGTH: '4m' };
        const host = hosts.add(`host${number}`, number, variables);
        host.setMtu(mtu);
        host.dropFragments();
        return host;
      };
      const machines = [1, 2, 3].map((number) => add(number, MEMBER));
      const laptop = add(9, issue('operator:ops'));
      const members = machines.map(({ address }, id) => `${address}:${9000 + 10 * id}`).join();
      const dir = place.directory();
      const start = async (id: number, variables = {}) => {
        const member = machines[id]!.node('test/kit/greedy-main.js', [`${id}`, members, dir], variables);
        const driverDir = (await member.line(/^started with/, PATIENCE_MS)).split(' ').at(-1)!;
        place.onClear(() => member.kill('SIGKILL').then(() => rmSync(driverDir, { recursive: true, force: true })));
        return member;
      };
      const aeron = async (...words: string[]) => {
        const tool = laptop.node(AERON_MAIN, words);
        assert.equal(await tool.exit(PATIENCE_MS), 0, tool.output);
        return tool.output;
      };
      const processes = await Promise.all([0, 1, 2].map((id) => start(id)));
      const client = laptop.node('test/network/narrow-client-main.js', [members], { AERON_DIR: place.directory() });
      const store = async (count: number) => {
        client.type('store\n');
        return Number((await client.line(new RegExp(`^stored ${count} `), PATIENCE_MS)).at(-1));
      };
      // The log fills a segment, which the snapshots let the members purge.
      let leader = -1;
      for (let count = 1; count <= 50; count++) {
        leader = await store(count);
      }
      await processes[leader]!.line(new RegExp(`loses long datagrams.*aeron.mtu.length=${length} `), PATIENCE_MS);
      assert(existsSync(`${dir}/greedy-${leader}/archive/0-0.rec`));
      const doctor = machines[leader]!.node(AERON_MAIN, ['doctor', `${dir}/greedy-${leader}`]);
      await doctor.line(new RegExp(`Set aeron.mtu.length=${length} `), PATIENCE_MS);

      for (const count of [51, 52, 53]) {
        await aeron('cluster-tool', members, 'snapshot');
        await store(count);
      }
      await until('the log is purged', () => !existsSync(`${dir}/greedy-${leader}/archive/0-0.rec`));
      const emptied = (leader + 1) % 3;
      await processes[emptied]!.kill('SIGKILL');
      rmSync(`${dir}/greedy-${emptied}`, { recursive: true });
      const copier = await start(emptied, { AERON_MTU_LENGTH: `${length}` });
      // It is refused until that member has caught up.
      for (
        let tries = 1;
        (await laptop.node(AERON_MAIN, ['members', members, 'lead', `${emptied}`]).exit()) !== 0;
        tries++
      ) {
        assert(tries < 20, copier.output);
      }
      assert.equal(await store(54), emptied);

      // That member has followed the advice.
      const after = machines[emptied]!.node(AERON_MAIN, ['doctor', `${dir}/greedy-${emptied}`]);
      await after.exit(PATIENCE_MS);
      assert.doesNotMatch(copier.output + after.output, /mtu/i);

      await copier.kill('SIGKILL');
      assert.notEqual(await store(55), emptied);
      await aeron('backup', members, '--to', `${dir}/backups`);
      await aeron('restore', `${dir}/backups`, '--check', '--service', join(ROOT, 'build/test/kit/greedy.js'));
    });
  }
});
