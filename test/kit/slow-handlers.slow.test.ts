import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { examine } from '../../src/cli/doctor/examine.ts';
import { findingsOf } from '../../src/console/findings.ts';
import { connect, type ServiceClient } from '../../src/kit/mod.ts';
import { explain, Observer } from '../../src/observe/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { HEALTHY } from '../cli/doctor/healthy-facts.ts';
import { Place } from '../robustness/place.ts';
import { MemberProcesses } from './member-processes.ts';
import type { reports } from './reports.ts';

type Reports = ServiceClient<typeof reports>;

const place = new Place();
const cluster = new MemberProcesses(place, 3);
let reader: Reports;
let writer: Reports;

before(async () => {
  await Promise.all([0, 1, 2].map((member) => cluster.start(member, 'reports-main')));
  const { members } = cluster;
  reader = await connect<typeof reports>({ members, service: 'reports' });
  writer = await connect<typeof reports>({ members, service: 'reports' });
  await writer.add();
  await writer.count();
});
after(async () => {
  await reader?.close();
  await writer?.close();
  await place.clear();
});

describe('A query of a service that takes long', () => {
  /** Calls a command again and again until the promise settles. Returns how many were answered meanwhile. */
  async function answeredDuring(promise: Promise<unknown>): Promise<number> {
    let isSettled = false;
    const settled = promise
      .catch(() => {})
      .finally(() => {
        isSettled = true;
      });
    let answered = 0;
    while (!isSettled) {
      await writer.add();
      answered += isSettled ? 0 : 1;
      await sleep(answered > 10 ? 200 : 0);
    }
    await settled;
    return answered;
  }

  it('does not delay other calls, and sees what was answered before', async () => {
    const { leader } = cluster;
    const before = await writer.add();
    const report = reader.report(3000);
    // One that waited for the query would be the only one.
    assert((await answeredDuring(report)) > 10);
    assert((await report) >= before);
    assert.equal(cluster.leader, leader);
  });

  it('fails with an error that names it when it exceeds the limit', async () => {
    const report = reader.report(60_000);
    assert((await answeredDuring(report)) > 10);
    await assert.rejects(report, {
      code: 'QUERY_TIMEOUT',
      message: /^query 'report' of service 'reports' had no result after 8000 ms.*limits\.queryTimeoutMs/,
    });
    assert((await reader.report(1)) > 0);
  });

  it('fails like any other when it throws', async () => {
    await assert.rejects(reader.fail(100), { code: 'HANDLER_FAILED' });
  });
});

it('A command that takes long is named by all tools, which do not call the disk or the process slow', async () => {
  const observer = new Observer(nativePlatform(), { directories: [cluster.dir] });
  /** What `aeron explain`, `aeron doctor` and the console say. */
  const look = (): readonly string[][] => {
    const observation = observer.observe();
    const running = { observation, processes: [], unseen: [], lossySockets: [] };
    const { findings } = explain([{ observation, lines: [] }]);
    const unrelated = findings.filter(({ cause }) => /election|no leader|recent errors|filling disk/.test(cause));
    return [
      findings.map(({ sentence }) => sentence),
      examine({ ...HEALTHY, running }).map(({ what }) => what),
      findingsOf([{ observation }]).map(({ text }) => text),
    ].map((texts) => texts.filter((text) => !unrelated.some(({ sentence }) => sentence === text)));
  };
  const said: string[][] = [[], [], []];
  let isBusy = true;
  const rebuilt = writer.rebuild(4000).finally(() => {
    isBusy = false;
  });
  while (isBusy) {
    look().forEach((texts, tool) => {
      said[tool]!.push(...texts);
    });
    await sleep(300);
  }
  await rebuilt;
  // The answer is sent while the members are still in the call.
  let afterwards = look();
  while (afterwards.flat().some((text) => /busy with command 'rebuild'/.test(text))) {
    await sleep(100);
    afterwards = look();
  }
  for (const [tool, texts] of said.entries()) {
    assert(texts.some((text) => /busy with command 'rebuild'/.test(text)));
    // A slow machine can make other handlers slow, too.
    assert.deepEqual(
      texts.filter((text) => !/^Service \S+ has (been busy|taken) /.test(text)),
      [],
    );
    assert.match(afterwards[tool]!.join(), /has taken up to .*command 'rebuild'/);
  }
});
