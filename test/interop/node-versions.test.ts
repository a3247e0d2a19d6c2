import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { nodeOf } from '../../scripts/node-version.ts';
import { ROOT } from '../../scripts/run.ts';
import { connect } from '../../src/kit/mod.ts';
import { buildRelease, ClusterAdmin } from '../../src/operations/mod.ts';
import { Draw } from '../../src/simulation/internal.ts';
import { MemberProcesses } from '../kit/member-processes.ts';
import { type Bank, buildBank } from '../kit/releases/bank-project.ts';
import { Place } from '../robustness/place.ts';
import { Child } from './child.ts';

const CALLS = 100_000;
const BATCH = 200;
const MACHINES = [
  [20, 'America/New_York'],
  [24, 'Europe/Berlin'],
  [26, 'Asia/Kathmandu'],
] as const;
const PARTS = `state: () => ({ count: 0, digest: '' }),
  queries: { report: (s) => ({ ...s, node: Number.parseInt(process.versions.node) }) },
  commands: { mix(s, [x, y, ms]) {
    const names = 'acos acosh asin asinh atan atan2 atanh cbrt cos cosh exp expm1 hypot log log10 log1p log2 pow sin sinh sqrt tan tanh';
    const date = new Date(new Date(ms).toISOString().slice(0, 19));
    const results = [...names.split(' ').map((name) => Math[name](x, y)), x ** Math.round(y), String(date), date.getDay(),
      date.setHours(2, 30), +new Date(date.getFullYear(), date.getMonth(), 1)];
    s.digest = createHash('sha256').update(s.digest + results.join()).digest('hex');
    s.count++;
  } }`;

it('Members on Node.js 20, 24 and 26, in three time zones, agree on dates and Math', {
  timeout: 600_000,
}, async (test) => {
  const place = new Place();
  test.after(() => place.clear());
  const { members, dir } = new MemberProcesses(place, 3);
  const release = await buildBank(
    join(dir, 'bank.release'),
    PARTS,
    buildRelease,
    "import { createHash } from 'node:crypto';",
  );
  const nodes = MACHINES.map(([version]) => nodeOf(`${version}`));
  const children = await Promise.all(
    MACHINES.map(async ([version, TZ], id) => {
      const words = [join(ROOT, 'build/test/kit/releases/member-main.js'), `${id}`, members.join(), dir];
      const child = new Child(`Node.js ${version}`, nodes[id]!, words, { TZ, RELEASE: release });
      const driver = (await child.line(/^started with/, 60_000)).split(' ').at(-1)!;
      place.onClear(() => child.kill().then(() => rmSync(driver, { recursive: true, force: true })));
      return child;
    }),
  );
  await using client = await connect<Bank>({ members });
  const draw = Draw.seeded(1, 'inputs');
  const number = () => draw.between(-1e8, 1e9) / draw.pick([1e7, 1e8, 1e9]);
  for (let sent = 0; sent < CALLS; sent += BATCH) {
    await Promise.all(
      Array.from({ length: BATCH }, () => client['mix']!([number(), number(), 1000 * draw.between(0, 2e9)])),
    );
  }
  const admin = new ClusterAdmin({ members });
  const { digest } = (await client['report']!()) as { digest: string };
  for (const [id, [node]] of MACHINES.entries()) {
    // The service of a slower member can still be applying the calls.
    const expectLate = ({ message }: Error) => assert.match(message, /instead of the successor: try again/);
    do {
      while ((await admin.health()).problem !== undefined);
    } while ((await admin.transferLeadership(id).catch(expectLate)) === undefined);
    assert.deepEqual(await client['report']!(), { count: CALLS, digest, node });
  }
  assert.doesNotMatch(children.map(({ output }) => output).join(), /MEMBERS_DIFFER|ANSWERS_CHANGED/);
});
