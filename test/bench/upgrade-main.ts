/**
 * Upgrades a service again and again under load, and kills members meanwhile: `node upgrade-main.js [upgrades] [seed] [ms]`. Each upgrade
 * replaces three processes, followers first, and migrates the state. It fails if a call is lost, applied twice, or fails, and prints the
 * longest calls. In every third upgrade, one more member is killed around the switch. Each migration takes `ms` longer.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { connect } from '../../src/kit/mod.ts';
import { ClusterHealth } from '../../src/operations/cluster-health.ts';
import { Draw } from '../../src/simulation/internal.ts';
import type { Child } from '../interop/child.ts';
import { ownPorts } from '../ports.ts';
import { Place, until } from '../robustness/place.ts';
import type { tally } from './upgraded-tally.ts';

const CALLERS = 4;
const PAUSE_MS = 5;
const PATIENCE_MS = 120_000;
const IDS = [0, 1, 2];

const [upgrades = 10, seed = 1, migrationMs = 0] = process.argv.slice(2).map(Number);
const draw = Draw.seeded(seed, 'upgrades');
const place = new Place();
const directory = mkdtempSync(join(tmpdir(), 'aeron-upgrades-'));
place.undoWhateverHappens(() => rmSync(directory, { recursive: true, force: true }));
const members = IDS.map((id) => `localhost:${ownPorts() + 5 * id}`);
const processes: Child[] = [];

/** Ends a member if it runs, and starts it with a version. */
async function restart(id: number, version: number, signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
  await processes[id]?.kill(signal);
  assert.doesNotMatch(processes[id]?.output ?? '', /MEMBERS_DIFFER|ANSWERS_CHANGED|UPGRADE_FAILED/);
  const module = new URL(`./upgraded-tally.js?${version},${migrationMs}`, import.meta.url).href;
  const member = place.node('test/kit/upgrade/member-main.js', [String(id), members.join(), directory, module]);
  processes[id] = member;
  const driver = (await member.line(/^started with/, PATIENCE_MS)).split(' ').at(-1)!;
  if (version === 1) {
    place.undoWhateverHappens(() => rmSync(driver, { recursive: true, force: true }));
  }
}

/** Waits until all members have the log, and returns their leader. */
async function untilWell(logs: ClusterHealth): Promise<number> {
  for (const deadlineMs = Date.now() + PATIENCE_MS; ;) {
    const look = await logs.check();
    if (look.problem === undefined) {
      return look.leaderMemberId;
    }
    assert(Date.now() < deadlineMs, `${look.problem}\n${processes.map(({ output }) => output).join('\n')}`);
  }
}

async function run(): Promise<void> {
  await Promise.all(IDS.map((id) => restart(id, 1)));
  await using client = await connect<typeof tally>({ members });
  await using logs = await ClusterHealth.open({ members });
  let phase = 'start';
  const longestMs = new Map<string, number>();
  const inSwitch = { announcements: 0, disconnections: 0 };
  client.on('waiting', ({ reason }) => void (inSwitch.announcements += Number(reason.includes('is migrated'))));
  client.on('disconnected', () => void (inSwitch.disconnections += Number(phase === 'the switch')));
  let active = 1;
  let isOver = false;
  const call = async (caller: number) => {
    let count = 0;
    while (!isOver) {
      const [startMs, before, during] = [performance.now(), active, phase];
      const answer = await client.count(caller);
      assert.equal(answer.count, ++count, `call ${count} of caller ${caller}`);
      assert(answer.version >= before, `version ${answer.version} answers after version ${before}`);
      active = Math.max(active, answer.version);
      // A call that has met a kill counts for that, whenever it began.
      const kind = phase.includes('killed') ? phase : during;
      longestMs.set(kind, Math.max(longestMs.get(kind) ?? 0, performance.now() - startMs));
      await setTimeout(PAUSE_MS);
    }
    return count;
  };
  const upgrade = async (version: number) => {
    let leader = await untilWell(logs);
    for (let left = IDS; left.length > 0;) {
      const id = left.find((each) => each !== leader) ?? leader;
      left = left.filter((each) => each !== id);
      phase = id === leader ? 'the leader is replaced' : 'a follower is replaced';
      await restart(id, version);
      logs.disconnect(logs.members.get(id)!);
      leader = await untilWell(logs);
    }
    phase = 'the switch';
    if (version % 3 === 0) {
      await setTimeout(draw.between(0, 1000));
      const id = draw.pick(IDS);
      phase = id === leader ? 'the leader is killed' : 'a follower is killed';
      await restart(id, version, 'SIGKILL');
      logs.disconnect(logs.members.get(id)!);
    }
    await until(`version ${version}`, () => active === version, PATIENCE_MS);
  };
  const upgradeAll = async () => {
    for (let version = 2; version <= upgrades + 1 && !isOver; version++) {
      const startMs = performance.now();
      await upgrade(version);
      console.log(`version ${version} is active after ${Math.round(performance.now() - startMs)} ms`);
    }
  };
  const callers = Array.from({ length: CALLERS }, (_, caller) => call(caller));
  const [counts] = await Promise.all([Promise.all(callers), upgradeAll().finally(() => (isOver = true))]);
  assert.doesNotMatch(
    processes.map(({ output }) => output).join('\n'),
    /MEMBERS_DIFFER|ANSWERS_CHANGED|UPGRADE_FAILED/,
  );
  console.log(`${upgrades} upgrades, ${counts.reduce((a, b) => a + b)} calls: none lost, applied twice or failed`);
  console.log(
    `${inSwitch.announcements} pauses were announced; the client lost its leader in ${inSwitch.disconnections} switches without a kill`,
  );
  for (const [kind, ms] of [...longestMs].filter(([kind]) => kind !== 'start').sort()) {
    console.log(`longest call, ${kind}: ${Math.round(ms)} ms`);
  }
}

try {
  await run();
} finally {
  await Promise.all(processes.map((member) => (member.ended ? undefined : member.kill())));
  await place.clear();
}
