/**
 * Measures what releases cost: `node deploy-main.js [rows] [dist]`. It prints the CPU time of a call in a definition and in its
 * release, and the longest call of one member during each of five deploys. `dist` is the build of another version of aeron-ts.
 */
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { ROOT } from '../../scripts/run.ts';
import { SourceProject } from '../dev/source-project.ts';
import { MemberProcesses } from '../kit/member-processes.ts';
import { bankSource, buildBank } from '../kit/releases/bank-project.ts';
import { Place } from '../robustness/place.ts';
import { issue, MEMBER } from '../security/keys.ts';

const CALLS = 20_000;
const [rows = '1000000', dist = join(ROOT, 'build/dist')] = process.argv.slice(2);
const [{ connect }, { buildRelease, ClusterAdmin }, { mockCluster }] = await Promise.all(
  ['kit', 'admin', 'kit-testing'].map((name) => import(`${dist}/${name}.js`)),
);
const ZOD = "import * as z from 'zod';";
const partsOf = (fee: number, hasZod: boolean) => `state: () => ({ rows: new Map() }),
  ${hasZod ? 'stateSchema: z.object({ rows: z.map(z.number(), z.object({ cash: z.number() })) }),' : ''}
  commands: {
    fill(s, count) { while (count-- > 0) s.rows.set(s.rows.size, { cash: 0 }); },
    pay: { ${hasZod ? 'input: z.object({ id: z.number(), amount: z.number() }),' : "input: { '~standard': { version: 1, validate: (value) => ({ value }) } },"}
      handle: (s, { id, amount }) => (s.rows.get(id).cash += Math.max(0, amount - ${fee})) } }`;

async function measureCalls(): Promise<void> {
  using project = new SourceProject({ 'bank.js': bankSource(partsOf(1, true), ZOD) });
  const services = [
    (await import(project.pathOf('bank.js'))).bank,
    (await buildRelease(project.pathOf('bank.js'))).service,
  ];
  const runs = services.map((service) => ({ mock: mockCluster(service), times: [] as number[] }));
  for (let round = 0; round < 21; round++) {
    for (const { mock, times } of runs) {
      mock.fill(100);
      const before = process.cpuUsage();
      for (let i = 0; i < CALLS; i++) {
        mock.pay({ id: i % 100, amount: 5 });
      }
      times.push(process.cpuUsage(before).user / CALLS);
    }
  }
  const [definition, release] = runs.map(({ times }) => times.sort((a, b) => a - b)[10]!.toFixed(2));
  console.log(`CPU time per call in mockCluster, median: definition ${definition} µs, release ${release} µs`);
}

async function measureDeploys(place: Place): Promise<void> {
  const { members, dir } = new MemberProcesses(place, 1);
  const options = { members, credentials: JSON.stringify(issue('operator:ops')) };
  const build = (fee: number, hasZod: boolean) =>
    buildBank(join(dir, `${fee}.release`), partsOf(fee, hasZod), buildRelease, hasZod ? ZOD : '');
  const served = JSON.stringify({
    member: 0,
    members,
    dir,
    snapshotOnStop: false,
    credentials: JSON.stringify(MEMBER),
  });
  const member = place.node('test/kit/releases/any-version-main.js', [dist, await build(0, false), served]);
  await using client = await connect(options);
  for (let count = 0; count < Number(rows); count += 1000) {
    await client.fill(1000);
  }
  const longestDuring = async (action: Promise<unknown>) => {
    let [isOver, longestMs] = [false, 0];
    void action.finally(() => (isOver = true));
    for (; !isOver; await setTimeout(2)) {
      const startMs = performance.now();
      await client.pay({ id: 0, amount: 5 });
      longestMs = Math.max(longestMs, performance.now() - startMs);
    }
    return Math.round(longestMs);
  };
  const admin = new ClusterAdmin(options);
  await admin.snapshot();
  console.log(`Longest call in 5 s without a deploy: ${await longestDuring(setTimeout(5000))} ms`);
  for (const hasZod of [false, true]) {
    const longest: number[] = [];
    for (let fee = 1; fee <= 5; fee++) {
      longest.push(await longestDuring(admin.deploy(await build(fee, hasZod), { compare: false })));
    }
    console.log(
      `Longest call in each deploy at ${rows} rows, ${hasZod ? 'with' : 'without'} zod: ${longest.join(', ')} ms`,
    );
  }
  await member.kill('SIGTERM');
}

await measureCalls();
const place = new Place();
await measureDeploys(place).finally(() => place.clear());
