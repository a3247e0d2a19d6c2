import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { ROOT } from '../../scripts/run.ts';
import { Place } from '../robustness/place.ts';
import { type Host, Hosts } from './hosts.ts';

const NAMES = ['a', 'b', 'c'];
const MEMBERS = NAMES.map((name) => `${name}:9000`).join();
const DNS_LAG_MS = 8000;
const PATIENCE_MS = 60_000;

describe("members that restart with each other's addresses", { skip: Hosts.obstacle ?? false }, () => {
  const place = new Place();
  after(() => place.clear());

  it('can each become leader once DNS has caught up', async () => {
    const hosts = Hosts.create(place);
    const machines = NAMES.map((name, id) => hosts.add(name, id + 1));
    const dir = place.directory();
    const start = (machine: Host, id: number) =>
      machine.node('../test/earlier/store/member.mjs', [join(ROOT, 'build/dist'), String(id), MEMBERS, dir], {
        DRIVER_DIR: place.directory(),
      });
    async function lead(id: number) {
      for (const deadline = Date.now() + PATIENCE_MS; ;) {
        const tool = machines[0]!.node('dist/aeron.js', ['members', MEMBERS, 'lead', String(id)]);
        if ((await tool.exit(PATIENCE_MS)) === 0) {
          return;
        }
        assert(Date.now() < deadline, tool.output);
      }
    }

    const before = machines.map(start);
    await Promise.all(before.map((member) => member.line(/^started/, PATIENCE_MS)));
    await lead(1);
    await Promise.all(before.map((member) => member.kill('SIGKILL')));

    machines.push(machines.shift()!);
    for (const [id, machine] of machines.entries()) {
      hosts.rename(machine, NAMES[id]!);
      start(machine, id);
    }
    await delay(DNS_LAG_MS);
    hosts.publishNames();
    for (const id of [2, 1, 0]) {
      await lead(id);
    }
  });
});
