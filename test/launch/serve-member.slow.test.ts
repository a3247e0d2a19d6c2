import assert from 'node:assert/strict';
import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { afterEach, describe, it } from 'node:test';
import { type ClusterClient, connectCluster, type ServeMemberOptions, serveMember } from '../../src/mod.ts';
import { ClusterAdmin, restore } from '../../src/operations/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { risksOn } from '../cli/doctor/risks-on.ts';
import { ownPorts } from '../ports.ts';
import { Place, until } from '../robustness/place.ts';

const service = new URL('./dice-service.js', import.meta.url);

async function ask(client: ClusterClient, text: string) {
  await client.send(text);
  return new TextDecoder().decode((await client.messages().next()).value!.data);
}

describe('serveMember and connectCluster', () => {
  const place = new Place();
  const port = ownPorts();
  afterEach(() => place.clear());

  function newSite(count = 1) {
    const members = Array.from({ length: count }, (_, id) => `127.0.0.1:${port + 10 * id}`);
    const dir = place.makeDirectory(place.directory());
    const lines: string[] = [];
    const write = (_: unknown, line: string) => void lines.push(line);
    const logger = { info: write, warn: write, error: write };
    const start = async (options: Partial<ServeMemberOptions> = {}) => {
      const member = await serveMember({ member: 0, members, dir, service, logger, ...options });
      place.onClear(() => member.close());
      return member;
    };
    return { members, dir, lines, start };
  }

  function setVariable(name: string, value: string) {
    process.env[name] = value;
    place.onClear(() => delete process.env[name]);
  }

  it('keep an encrypted session through a failover, and continue from a backup', async () => {
    const { members, dir, start } = newSite(3);
    for (const words of [['init'], ['create', 'admin', '--role', 'operator']]) {
      const command = place.aeron(['credentials', '--dir', `${dir}/keys`, ...words]);
      assert.equal(await command.exit(), 0, command.output);
    }
    const key = { credentials: `${dir}/keys/member.key` };
    const credentials = `${dir}/keys/admin.key`;
    const running = await Promise.all(members.map((_, member) => start({ member, ...key })));
    await using client = await connectCluster({ members, credentials });
    await ask(client, 'one');
    assert.deepEqual(risksOn(nativePlatform(), dir), []);
    const elected = new Promise((resolve) => client.on('newLeader', resolve));
    await running[client.leaderMemberId]!.close();
    await elected;
    assert.equal(await ask(client, 'sum'), '2');
    await client.close();
    await new ClusterAdmin({ members, credentials }).backup({ to: `${dir}/backups` });
    const explain = place.aeron(['explain', ...members.map((_, id) => `${dir}/member-${id}`)]);
    await explain.exit();
    assert.match(explain.output, /leader|leads/);
    assert.doesNotMatch(explain.output, /There are \d members/, 'the backup is no member');
    await Promise.all(running.map((member) => member.close()));
    await assert.rejects(start(), { code: 'INVALID_CREDENTIALS' });
    const single = members.slice(0, 1);
    await assert.rejects(start({ members: single, ...key }), /a cluster of 3 members/);

    await restore({ from: `${dir}/backups`, to: `${dir}/restored/member-0`, memberCount: 1 });
    await start({ members: single, dir: `${dir}/restored`, ...key });
    await using later = await connectCluster({ members: single, credentials });
    assert.equal(await ask(later, 'sum'), '3');
  });

  it('get no message from `aeron rollout`, which checks them but restarts only the kit', async () => {
    const { members, start } = newSite();
    await start();
    await using client = await connectCluster({ members });
    const rollout = place.aeron(['rollout', members[0]!, '--replace', 'false']);
    assert.equal(await rollout.exit(), 1);
    assert.match(rollout.output, /runs a ClusteredService.*`aeron rollout --check`/);
    const check = place.aeron(['rollout', members[0]!, '--check']);
    assert.equal(await check.exit(), 0, check.output);
    assert.equal(await ask(client, 'sum'), '1');
  });

  it('apply the guard, AERON_MONITOR and AERON_RETENTION, and report variables without effect', async () => {
    const { members, dir, lines, start } = newSite();
    setVariable('AERON_MONITOR', `127.0.0.1:${port}`);
    setVariable('AERON_RETENTION', '8s');
    setVariable('AERON_CLUSTER_MAX_SESSIONS', '7');
    setVariable('AERON_CREDENTIAL', 'member.key');
    setVariable('AERON_OF_THE_USER', 'anything');
    const member = await start();
    await using client = await connectCluster({ members });
    await client.send('roll');
    assert.equal(await ask(client, 'sum'), '1');
    await until('the error of the guard', () => lines.some((line) => line.includes('Math.random')));
    assert.equal((await fetch(`http://127.0.0.1:${port}/readyz`)).status, 200);
    assert.deepEqual(lines.filter((line) => line.includes('is ignored')).sort(), [
      'AERON_CLUSTER_MAX_SESSIONS = 7 is ignored, and the member uses 4000: unset it, and set the option node.consensusModule.maxConcurrentSessions instead',
      "AERON_CREDENTIAL is ignored; did you mean 'AERON_CREDENTIALS'?",
    ]);
    await until('the purge of the first snapshot', () => {
      const recordingIds = readdirSync(`${dir}/member-0/archive`).map((name) => Number.parseInt(name, 10));
      return recordingIds.some((id) => id > 2) && !recordingIds.includes(1);
    });
    const { aeronDirectoryName } = client.session.aeron.context;
    await client.close();
    await member.close();
    assert.deepEqual([aeronDirectoryName, member.aeronDirectoryName].filter(existsSync), []);

    lines.length = 0;
    await start({ node: { consensusModule: { maxConcurrentSessions: 7 } } });
    await using later = await connectCluster({ members });
    assert.equal(await ask(later, 'sum'), '2');
    assert.doesNotMatch(lines.join(), /MAX_SESSIONS/);
  });

  it('pass the cluster id and the application version to the service', async () => {
    const { members, start } = newSite();
    await start({ node: { consensusModule: { clusterId: 7, appVersion: 3 << 16 } } });
    await using client = await connectCluster({ members });
    assert.equal(await ask(client, 'sum'), '1');
  });

  it('explain common mistakes', async () => {
    const { members, dir, start } = newSite();
    await assert.rejects(
      start({ service: new URL('./clock-service.js', import.meta.url) }),
      /lacks onTakeSnapshot and onStart/,
    );
    await assert.rejects(start({ service: class {} as never }), /must be the location of a module/);
    await assert.rejects(start({ module: service } as never), /serveMember has no 'module'/);
    await assert.rejects(start({ member: 1 }), /must be from 0 to 0/);
    const entry = new URL('../../src/mod.js', import.meta.url);
    writeFileSync(`${dir}/main.mjs`, `import { serveMember } from '${entry}'; await serveMember({});`);
    await assert.rejects(start({ service: `${dir}/main.mjs` }), /move the service into a module of its own/);
    await assert.rejects(connectCluster({ members, giveUpAfter: 200 }), {
      code: 'CLUSTER_CONNECT_TIMEOUT',
      message: /no member answers/,
    });
    await assert.rejects(connectCluster({ members, egressChannel: '' } as never), /has no 'egressChannel'/);
  });
});
