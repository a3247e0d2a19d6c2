/*
 * The disks and the restarts of three members of aeron-ts/kit over a month of 1,000 calls per second:
 *
 *     npm run bundle && node build/test/bench/long-life-main.js [days]
 *
 * The month is made smaller by a factor of 1024: half an hour has 1,758 calls instead of 1.8 million, and a snapshot is due after
 * 256 KiB of log instead of 256 MiB. A half hour ends as soon as its calls are answered and a member has a new snapshot, so there
 * are as many snapshots and purges as in a real month. A segment file has 256 KiB instead of 128 MiB, and files are not synced.
 * Each day a member is killed. On every other day it stays away for eight hours, and falls behind the log.
 *
 * Most of the time goes into starting a copy of the service for each snapshot. The variable SNAPSHOTS=in-place leaves that out.
 */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { isValidSnapshot, RecordingLog } from '../../src/cluster/files/mod.ts';
import { connect } from '../../src/kit/mod.ts';
import { nativePlatform } from '../../src/platform/native/internal.ts';
import type { ledger } from '../kit/ledger.ts';
import { MemberProcesses } from '../kit/member-processes.ts';
import { Place, until } from '../robustness/place.ts';

const CALLS_PER_HALF_HOUR = 1758;
const CALLS_IN_FLIGHT = 250;
const ACCOUNTS = 1000;
const PATIENCE_MS = 120_000;
const MEMBERS = [0, 1, 2];

const days = Number(process.argv[2] ?? 30);
if (!Number.isInteger(days) || days < 1) {
  throw new Error(`the number of days must be a whole number from 1, not '${process.argv[2]}'`);
}
const place = new Place();
const bank = new MemberProcesses(place, MEMBERS.length);
try {
  await Promise.all(MEMBERS.map(start));
  const client = await connect<typeof ledger>(bank);
  let calls = 0;
  const callUntil = async (end: number) => {
    while (calls < end) {
      const call = calls++;
      // With such a name, a call takes more than 150 bytes of the log.
      const { balance } = await client.deposit({ account: String(call % ACCOUNTS).padStart(120), amount: 1n });
      if (balance !== BigInt(Math.floor(call / ACCOUNTS) + 1)) {
        throw new Error(`call ${call} has made a balance of ${balance}`);
      }
    }
  };
  const third = async () => {
    for (let halfHour = 0; halfHour < 16; halfHour++) {
      const before = latestSnapshot();
      const end = calls + CALLS_PER_HALF_HOUR;
      await Promise.all(Array.from({ length: CALLS_IN_FLIGHT }, () => callUntil(end)));
      await until('a snapshot', () => latestSnapshot() > before, PATIENCE_MS);
    }
  };
  console.log('day\tcalls\tlog, MiB\tdisks, KiB\tof that catalog and recording log\trestart, ms');
  for (let day = 1; day <= days; day++) {
    const member = day % MEMBERS.length;
    const isAway = day % 2 === 0;
    await third();
    await bank.processes[member]!.kill();
    if (isAway) {
      await third();
    }
    const restartMs = await start(member);
    const how = /has copied the latest snapshot/.test(bank.processes[member]!.output) ? ', with a copy' : '';
    await third();
    if (!isAway) {
      await third();
    }
    const disks = MEMBERS.map((each) => usedKiB(each, /./)).join(' ');
    const lists = usedKiB(0, /^(archive\.catalog|recording\.log)$/);
    console.log([day, calls, logMiB(), disks, lists, restartMs + how].join('\t'));
  }
} catch (error) {
  console.error(error, ...bank.processes.map(({ lastOutput }) => lastOutput));
  process.exitCode = 1;
} finally {
  await place.clear();
}
process.exit();

/** Returns the time from the start of the process until the member leads or follows. */
async function start(member: number): Promise<number> {
  const startMs = performance.now();
  await bank.start(member, 'purging-main', { AERON_EVENT_CLUSTER_LOG: 'ELECTION_STATE_CHANGE' });
  await bank.processes[member]!.line(/newState=CLOSED/, PATIENCE_MS);
  return Math.round(performance.now() - startMs);
}

/** The position of the latest snapshot of any member. */
function latestSnapshot(): number {
  const entries = MEMBERS.flatMap((member) =>
    RecordingLog.read(nativePlatform(), join(bank.dir, `ledger-${member}`, 'cluster')),
  );
  return Math.max(0, ...entries.filter(isValidSnapshot).map(({ logPosition }) => logPosition));
}

function filesOf(member: number): { readonly name: string; readonly path: string }[] {
  return ['archive', 'cluster']
    .map((folder) => join(bank.dir, `ledger-${member}`, folder))
    .flatMap((folder) => readdirSync(folder).map((name) => ({ name, path: join(folder, name) })));
}

function usedKiB(member: number, pattern: RegExp): number {
  const files = filesOf(member).filter(({ name }) => pattern.test(name));
  return files.reduce((sum, { path }) => sum + (statSync(path, { throwIfNoEntry: false })?.blocks ?? 0) / 2, 0);
}

/** The length of all log that was ever written, by the name of its last segment file. */
function logMiB(): number {
  const positions = filesOf(0).map(({ name }) => Number(/^\d+-(\d+)\.rec$/.exec(name)?.[1] ?? 0));
  return Math.round(Math.max(...positions) / 1024 ** 2);
}
