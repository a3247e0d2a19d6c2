import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { ClusterAdmin } from 'aeron-ts/admin';
import { connect, defineService, serve, standby } from 'aeron-ts/kit';
import { ownPorts } from '../ports.ts';
import { Place } from '../robustness/place.ts';
import { MemberProcesses } from './member-processes.ts';
import { ticketsAt } from './tickets.ts';

const PATIENCE_MS = 120_000;
const TICKETS = new URL('./tickets.js', import.meta.url);
type Tickets = ReturnType<typeof ticketsAt>;

describe('Acknowledged calls outlast a change of code', () => {
  let place = new Place();
  afterEach(async () => {
    await place.clear();
    place = new Place();
  });

  /** The module reads its price from a path that it computes, so only digests can reveal a change. */
  function install(size: number) {
    const cluster = new MemberProcesses(place, size);
    const { dir, members, processes } = cluster;
    const module = join(dir, 'service.mjs');
    const setPrice = (price: number) => writeFileSync(join(dir, 'price'), String(price));
    setPrice(2500);
    writeFileSync(join(dir, 'helper.mjs'), '');
    writeFileSync(
      module,
      `import { readFileSync } from 'node:fs';
      import { ticketsAt } from '${TICKETS}';
      import './helper.mjs';
      export const tickets = ticketsAt(Number(readFileSync(${JSON.stringify(join(dir, 'price'))}, 'utf8')));`,
    );
    return {
      dir,
      members,
      processes,
      module,
      setPrice,
      cluster,
      start: (variables = {}) => Promise.all(members.map((_, id) => cluster.start(id, 'tickets-main', variables))),
      stop: (signal: NodeJS.Signals) => Promise.all(processes.map((each) => each.kill(signal, PATIENCE_MS))),
      /** Returns what has been paid in total. */
      async buy(count: number) {
        await using client = await connect<Tickets>({ members });
        return await client.buy(count);
      },
      tool: (command: string) =>
        place.node('dist/aeron.js', ['cluster-tool', join(dir, 'tickets-0/cluster'), command]).exit(PATIENCE_MS),
    };
  }

  it('after a crash, when the member refuses to serve until it gets the override', async () => {
    const shop = install(1);
    await shop.start();
    assert.equal(await shop.buy(2), 5000);
    await shop.stop('SIGKILL');
    shop.setPrice(1);
    await shop.start();
    assert.equal(await shop.processes[0]!.exit(PATIENCE_MS), 1);
    const { output } = shop.processes[0]!;
    assert.match(output, /refuses to serve: the entry at log position \d+ \(command 'buy'/);
    await shop.start({ AERON_ACCEPT_CHANGED_REPLAY: /AERON_ACCEPT_CHANGED_REPLAY=([\w-]+)/.exec(output)![1] });
    assert.equal(await shop.buy(0), 2);
  });

  it('after a graceful stop of three members, which then serve with the new code', async () => {
    const shop = install(3);
    await shop.start();
    await shop.buy(2);
    await shop.stop('SIGTERM');
    shop.setPrice(1);
    await shop.start();
    assert.equal(await shop.buy(1), 5001);
  });

  it('on the leader alone: the cluster waits, says why and can be backed up, until the others get that code', async () => {
    const { cluster, dir, members, processes, setPrice, buy } = install(3);
    const monitorOf = (id: number) => `127.0.0.1:${ownPorts() + 20 + id}`;
    const start = (id: number) => cluster.start(id, 'tickets-main', { AERON_MONITOR: monitorOf(id) });
    await start(0);
    setPrice(1);
    await Promise.all([1, 2].map(start));
    const admin = new ClusterAdmin({ members });
    while ((await admin.health()).problem !== undefined) {}
    await admin.transferLeadership(0);
    assert.equal(await buy(2), 5000);

    const advice = /member 0 gave results .* restart the others with its code.*REPLAY=\d+-\w+/;
    for (const [id, member] of processes.entries()) {
      await member.line(advice, PATIENCE_MS);
      const response = await fetch(`http://${monitorOf(id)}/readyz`);
      assert.equal(response.status, 503);
      assert.match(await response.text(), advice);
    }
    await using client = await connect<Tickets>({ members, giveUpAfter: '5s' });
    await assert.rejects(client.paid(), { message: advice });
    await admin.backup({ to: join(dir, 'backups') });
    assert(processes.every(({ ended }) => !ended));

    setPrice(2500);
    for (const id of [1, 2]) {
      await processes[id]!.kill('SIGTERM', PATIENCE_MS);
      await start(id);
    }
    assert.equal(await buy(1), 7500);
  });

  for (const [file, reason] of [
    ['price', /is not used, because the entry at log position \d+ has other results/],
    ['helper.mjs', /is not used, because .*helper\.mjs has changed since the member started/],
  ] as const) {
    it(`when the file ${file} changes before a background snapshot`, async () => {
      const shop = install(1);
      await shop.start();
      await shop.buy(2);
      writeFileSync(join(shop.dir, file), '1');
      await shop.tool('snapshot');
      await shop.processes[0]!.line(reason, PATIENCE_MS);
      await shop.stop('SIGTERM');
      await shop.start();
      assert.equal(await shop.buy(0), 5000);
      assert.equal(await shop.tool('snapshot'), 0);
      await shop.stop('SIGTERM');
      assert.doesNotMatch(shop.processes[0]!.output, /is not used/);
    });
  }

  it('when a standby has other code: it takes no snapshot and answers no query', async () => {
    const shop = install(1);
    const { dir, members, module } = shop;
    const startStandby = async (name: string, port: number) => {
      const address = `localhost:${ownPorts() + port}`;
      const started = place.node(
        'dist/aeron.js',
        ['standby', members[0]!, '--dir', join(dir, name), '--service', module, '--address', address],
        { AERON_DIR: place.directory() },
      );
      await started.line(/follows/, PATIENCE_MS);
      return started;
    };
    await shop.start({ STANDBY_SNAPSHOTS: 'true' });
    const equal = await startStandby('equal', 20);
    shop.setPrice(1);
    const stale = await startStandby('stale', 25);
    await using reports = await standby(ticketsAt(1), { members, module, dir: join(dir, 'reports') });
    await using client = await connect<Tickets>({ members });
    await client.buy(2);
    await assert.rejects(reports.paid(), { code: 'COPY_DIFFERS' });
    // With calls up to the snapshot, the digest that confirms it comes later in the log.
    let isRequested = false;
    const request = shop.tool('standby-snapshot').finally(() => {
      isRequested = true;
    });
    while (!isRequested) {
      await client.buy(1);
    }
    await request;
    await equal.line(/has taken a snapshot/, PATIENCE_MS);
    await stale.line(/the snapshot of the standby at position \d+: service 0 has failed/, PATIENCE_MS);
    assert.match(stale.output, /takes no snapshots and answers no queries.*Give it the build of the members/);

    await stale.kill('SIGTERM', PATIENCE_MS);
    shop.setPrice(2500);
    const repaired = await startStandby('stale', 25);
    await shop.tool('standby-snapshot');
    await repaired.line(/has taken a snapshot/, PATIENCE_MS);
    assert.doesNotMatch(repaired.output, /takes no snapshots/);
  });

  it('after a graceful stop of a member that has migrated, and answered only a query', async () => {
    const { dir, members } = new MemberProcesses(place, 1);
    const run = async (version: number, factor: number, name: 'add' | 'count') => {
      const counter = defineService({
        name: 'counter',
        version,
        migrate: version === 1 ? {} : { 1: ({ count }: { count: number }) => ({ count: count * factor }) },
        state: () => ({ count: 0 }),
        commands: { add: (state) => ++state.count },
        queries: { count: (state) => state.count },
      });
      await using _member = await serve(counter, { member: 0, members, dir });
      await using client = await connect<typeof counter>({ members });
      return await client[name](undefined, { signal: AbortSignal.timeout(PATIENCE_MS) });
    };
    assert.deepEqual([await run(1, 1, 'add'), await run(2, 10, 'count'), await run(2, 99, 'add')], [1, 10, 11]);
  });

  it('because serve runs the definition that it was given, or refuses', async () => {
    const { dir, members, module, buy } = install(1);
    const options = { member: 0, members, dir, module: pathToFileURL(module) };
    const tickets = ticketsAt(2500);
    await assert.rejects(serve({ ...tickets, version: 2 }, options), {
      code: 'CONFIGURATION',
      message: /only one of them has version 1/,
    });
    const free = { ...tickets, commands: { buy: () => 0 } };
    await using _member = await serve(free, options);
    assert.equal(await buy(2), 0);
  });
});
