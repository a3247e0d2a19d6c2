import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import 'aeron-ts';
import { AeronArchive, SourceLocation } from 'aeron-ts';
import { ROOT } from '../../scripts/run.ts';
import { removeDriversOf } from '../killed-members.ts';
import { freePort } from '../ports.ts';
import { until } from '../robustness/place.ts';
import type { Child } from './child.ts';
import { JavaCluster, type JavaMember } from './java-cluster.ts';
import { Stage } from './stage.ts';

const PROGRAMS = join(ROOT, 'build/test/interop');
const PATIENCE_MS = 120_000;

describe('docs/aeron/migrating-from-java.md', () => {
  const stage = new Stage();
  // The default of Java lets a stopped leader cost ten seconds each time.
  const cluster = new JavaCluster(stage, {
    members: 3,
    properties: { 'aeron.cluster.leader.heartbeat.timeout': '3s' },
  });
  const egress = `aeron:udp?endpoint=localhost:${freePort()}`;
  const homeOf = (member: JavaMember) => dirname(member.clusterDirectory);
  const homes = cluster.members.map(homeOf);
  /** By member id: its Java service, or its whole process in TypeScript. */
  const running: Child[] = [];
  const clients: Child[] = [];
  let lastOrder = 0;

  const client = () => {
    if (clients.at(-1)?.ended ?? true) {
      const words = [`dir=${stage.directory()}`, `endpoints=${cluster.ingressEndpoints}`, `egress=${egress}`];
      clients.push(stage.java('ClusterClient', words));
    }
    return clients.at(-1)!;
  };
  const replies = () => clients.flatMap(({ output }) => output.match(/(?<=^MESSAGE ).*(?=\n)/gm) ?? []);
  const isSold = (order: number) => replies().some((reply) => reply.startsWith(`sold ${order} `));
  const buy = (count: number) => {
    for (let i = 0; i < count; i++) {
      client().type(`${++lastOrder % 50 === 1 ? `price ${250 + lastOrder}\n` : ''}buy ${lastOrder}\n`);
    }
  };
  const untilServed = () => {
    const order = lastOrder + 1;
    const isLater = (reply: string) => Number(reply.split(' ')[1]) >= order;
    return until('a reply to a new order', () => replies().some(isLater), PATIENCE_MS);
  };
  const startJava = (member: JavaMember) => {
    member.start();
    running[member.id] = member.javaService('StockService');
  };
  const startPort = async (member: JavaMember) => {
    const words = [join(PROGRAMS, 'stock-member-main.js'), `${member.id}`, homeOf(member), cluster.clusterMembers];
    running[member.id] = stage.node(`port ${member.id}`, words);
    await running[member.id]!.line(/^started/);
  };
  const leaderSeenBy = async (member: JavaMember) => {
    const output = await member.ourTool('list-members').catch(() => '');
    return Number(/leaderMemberId=(\d)/.exec(output)?.[1] ?? -1);
  };
  const verify = async (mistake: string, ...flags: string[]) => {
    const words = ['verify-determinism', '--service', join(PROGRAMS, 'stock-port.js'), ...flags, homes[0]!];
    const tool = stage.aeron(words, { MISTAKE: mistake });
    return { code: await tool.exit(), output: tool.output };
  };

  before(async () => {
    cluster.members.forEach(startJava);
    for (const member of cluster.members) {
      await untilLeader(member);
      await using archive = await AeronArchive.connect({
        aeronDirectoryName: member.aeronDirectory,
        controlRequestChannel: 'aeron:ipc',
        controlResponseChannel: 'aeron:ipc',
      });
      await archive.startRecording(egress, 102, SourceLocation.LOCAL);
    }
    buy(100);
    await until('the first orders', () => isSold(100), PATIENCE_MS);
  });
  after(async () => {
    await stage.clear();
    removeDriversOf(
      'member',
      cluster.clusterMembers
        .split('|')
        .filter(Boolean)
        .map((entry) => entry.split(',')[1]!),
    );
  });

  async function untilLeader(member: JavaMember): Promise<void> {
    for (const deadline = Date.now() + PATIENCE_MS; (await leaderSeenBy(member)) < 0; await sleep(500)) {
      assert(Date.now() < deadline, `member ${member.id} has no leader:\n${running[member.id]!.output}`);
    }
  }

  /** As in Java, a member that has just started names itself until it has joined the leader. */
  async function agreedLeader(): Promise<JavaMember> {
    for (const deadline = Date.now() + PATIENCE_MS; ; await sleep(500)) {
      const ids = await Promise.all(cluster.members.map(leaderSeenBy));
      if (ids[0]! >= 0 && new Set(ids).size === 1) {
        return cluster.members[ids[0]!]!;
      }
      assert(Date.now() < deadline, `the members name the leaders ${ids}`);
    }
  }

  it('says that a log without snapshots and replies proves little, and finds a field that the snapshot omits', async () => {
    const unproven = await verify('state');
    assert.match(
      unproven.output,
      /not compared: the state.*\nnot compared: the replies.*\n.*\n.*\nWARNING: nothing was compared/,
    );
    const { code, output } = await verify('snapshot');
    assert.match(
      output,
      /DIFFERENT: answers .* loaded its own snapshot.*\n.*'buy \d+'\n.*running: 'sold \d+ \d+ 251'\n.*restored: 'sold \d+ \d+ 0'/,
    );
    assert.equal(code, 1);
  });

  it('finds a mistake in the state, and in a single reply and in a timer, and passes the right port', async () => {
    await cluster.members[await leaderSeenBy(cluster.members[0]!)]!.ourTool('snapshot');
    buy(20);
    await until('later orders', () => isSold(120), PATIENCE_MS);
    const flags = ['--egress', homes.join()];
    const state = await verify('state', ...flags);
    assert.match(
      state.output,
      /DIFFERENT: the snapshot .*\n.*the member: 'revenue 27600'\n.*the service: 'revenue 2760000'/,
    );
    const reply = await verify('reply', ...flags);
    assert.match(
      reply.output,
      /DIFFERENT: a reply to session .*\n.*'buy 17'\n.*the member: 'sold 17 17 251'\n.*the service: 'sold out'/,
    );
    const timer = await verify('timer');
    assert.match(timer.output, /DIFFERENT: timer 251 has expired .* but the service has scheduled it for \d+/);
    const right = await verify('', ...flags);
    assert.match(
      right.output,
      /^same: the state.*\nsame: 120 replies.*\nsame: 3 expired timers.*\nsame: .*its own snapshot at 16 .*\nsame: .*the member's snapshot/m,
    );
    assert.deepEqual([state.code, reply.code, timer.code, right.code], [1, 1, 1, 0]);
  });

  it('repairs an adopted member from a leader of Java, and goes back to Java', async () => {
    const leaderId = await leaderSeenBy(cluster.members[0]!);
    const member = cluster.members[(leaderId + 1) % 3]!;
    const home = homeOf(member);
    const serve = async () => {
      await untilLeader(member);
      buy(5);
      await until('new orders', () => isSold(lastOrder), PATIENCE_MS);
    };
    await running[member.id]!.kill('SIGTERM');
    await member.stop();
    await startPort(member);
    await serve();
    assert.equal(await running[member.id]!.kill('SIGTERM'), 0);
    const repair = stage.aeron(['repair', cluster.clusterMembers, '--dir', home]);
    assert.equal(await repair.exit(), 0, repair.output);
    const [, old] = /The old data is in (\S+)\. /.exec(repair.output)!;
    await startPort(member);
    await running[member.id]!.line(/has copied log and snapshots from the leader/, PATIENCE_MS);
    await serve();
    assert.equal(await leaderSeenBy(member), leaderId);
    assert(existsSync(join(home, 'java-compatible')) && !existsSync(join(home, `member-${member.id}`)));
    // Java's leader has no marks, and the member has replayed none, so only the lengths were compared.
    assert(readdirSync(join(old!, 'archive')).includes('0-0.rec'));
    assert.equal(await running[member.id]!.kill('SIGTERM'), 0);
    startJava(member);
    await serve();
    await member.tool('describe');
  });

  it('replaces all members under load, fails over, and goes back to Java, without contradicting a reply', async () => {
    const load = setInterval(() => buy(5), 25);
    try {
      for (const member of cluster.members) {
        await running[member.id]!.kill('SIGTERM');
        await member.stop();
        await startPort(member);
        await untilLeader(member);
        await untilServed();
      }
      const leader = await agreedLeader();
      await leader.ourTool('snapshot');
      await running[leader.id]!.kill('SIGKILL');
      await untilServed();
      await startPort(leader);
      await untilLeader(leader);
      for (const member of cluster.members) {
        // The archive refuses a catch-up while that of the member's previous start lingers, and the member asks again.
        assert.doesNotMatch(running[member.id]!.output, /ERROR(?!.*clashing sessionId)/);
        assert.equal(await running[member.id]!.kill('SIGTERM'), 0);
        startJava(member);
        await untilLeader(member);
        await untilServed();
        await member.tool('describe');
      }
    } finally {
      clearInterval(load);
    }
    await until('the last order', () => isSold(lastOrder), PATIENCE_MS);
    const confirmed = replies();
    assert(confirmed.length > 1000, `${confirmed.length} replies`);
    assert.equal(
      new Set(confirmed.map((reply) => reply.split(' ')[2])).size,
      confirmed.length,
      'each has its own receipt',
    );
    client().type(confirmed.map((reply) => `buy ${reply.split(' ')[1]}\n`).join(''));
    await until('the repeated orders', () => replies().length === 2 * confirmed.length, PATIENCE_MS);
    assert.deepEqual(replies().slice(confirmed.length), confirmed);
  });
});
