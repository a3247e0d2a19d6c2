/**
 * `node build/test/soak/soak-main.js [--minutes 45] [--pause-ms 2000] [--only deploy,snapshot]`
 *
 * Runs three secured members under light load, never restarts them, and repeats the steps below. It fails if an acknowledged
 * call is lost, or if a member's resources do not level off. To locate a leak, repeat a few steps without a pause.
 */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { type Host, Hosts } from '../network/hosts.ts';
import { Place } from '../robustness/place.ts';
import type { Footprint } from './footprint.ts';
import { findGrowth, quantile, RESOURCES } from './growth.ts';
import { request } from './requests.ts';
import { buildTill, siteIn } from './site.ts';

const STEPS = 'deploy churn rotation snapshot gateway partition backup rollback standby transfer metrics'.split(' ');
const PARTITION_MS = 4000;
const SAMPLE_INTERVAL_MS = 5000;
const REPORTS = 15;
const NAMES = ['member 0', 'member 1', 'member 2', 'clients'];

const { values } = parseArgs({
  options: {
    minutes: { type: 'string', default: '45' },
    'pause-ms': { type: 'string', default: '2000' },
    only: { type: 'string', default: STEPS.join() },
  },
});
const minutes = Number(values.minutes);
const pauseMs = Number(values['pause-ms']);
const steps = values.only.split(',');
assert(minutes > 0, `--minutes ${values.minutes} must be a number above 0`);
assert(pauseMs >= 0, `--pause-ms ${values['pause-ms']} must be a number from 0`);
assert(
  steps.every((step) => STEPS.includes(step)),
  `--only ${values.only} must list some of ${STEPS}`,
);
const { obstacle } = Hosts;
assert(obstacle === undefined, `the soak test ${obstacle}`);

const place = new Place();
const dir = mkdtempSync(join(tmpdir(), 'aeron-soak-'));
place.undoWhateverHappens(() => rmSync(dir, { recursive: true, force: true, maxRetries: 10 }));
const site = siteIn(dir);
site.keys.init();
writeFileSync(site.firstRelease, await buildTill(dir, 1));
const hosts = Hosts.create(place);
const machines = site.members.map((_, id) => hosts.add(`member-${id}`, 10 + id));
const clientMachine = hosts.add('clients', 1);
const members = machines.map((machine, id) =>
  machine.node('test/soak/member-main.js', [dir, `${id}`, place.directory()]),
);
const clients = clientMachine.node('test/soak/clients-main.js', [dir], { AERON_DIR: place.directory() });
const processes = [...members, clients];
const samples = processes.map((): Footprint[] => []);
const durations = new Map<string, number[]>(steps.map((step) => [step, []]));
let currentStep = '';

try {
  await request(clients, 'health');
  const startMs = performance.now();
  const elapsedMinutes = () => (performance.now() - startMs) / 60_000;
  await Promise.all([repeatSteps(elapsedMinutes), keepSampling(elapsedMinutes)]);
  await request(clients, 'health');
  const count = await request<number>(clients, 'finish');
  await clients.finish();
  console.log(clients.output.match(/^RETRY .*/gm)?.join('\n') ?? 'No operation was retried.');
  for (const [step, seconds] of durations) {
    console.log(`${step}: ${seconds.length} times, in up to ${Math.max(0, ...seconds).toFixed(1)} s`);
  }
  console.log(`All ${count} acknowledged calls were applied once, with their timers, effects and topic messages.`);
  const growth = members.flatMap((_, id) => findGrowth(samples[id]!).map((text) => `${NAMES[id]}: ${text}`));
  console.log(growth.length === 0 ? "The members' memory levels off." : `NOT LEVEL\n${growth.join('\n')}`);
  process.exitCode = growth.length === 0 ? 0 : 1;
} catch (error) {
  for (const { name, state, output } of processes) {
    const lines = output.split('\n').filter((line) => !line.startsWith('DONE '));
    console.log([`--- ${name}, ${state}:`, ...lines.slice(-30)].join('\n'));
  }
  throw error;
} finally {
  await place.clear();
}

async function repeatSteps(elapsedMinutes: () => number): Promise<void> {
  for (let count = 0; elapsedMinutes() < minutes; count++) {
    const step = steps[count % steps.length]!;
    const earlier = durations.get(step)!;
    const startMs = performance.now();
    currentStep = `${step} ${earlier.length + 1}`;
    await (step === 'partition' ? isolate(machines[earlier.length % machines.length]!) : request(clients, step));
    earlier.push((performance.now() - startMs) / 1000);
    await setTimeout(pauseMs);
  }
}

async function keepSampling(elapsedMinutes: () => number): Promise<void> {
  console.log('Medians of each interval. Sizes are in MiB.');
  printRow(['minute', 'process', ...RESOURCES, 'peak rss', 'step']);
  for (let report = 1; report <= REPORTS; report++) {
    const first = samples[0]!.length;
    do {
      await setTimeout(SAMPLE_INTERVAL_MS);
      await Promise.all(processes.map(async (child, i) => samples[i]!.push(await request(child, 'footprint'))));
    } while (elapsedMinutes() < (minutes * report) / REPORTS);
    printInterval(elapsedMinutes(), first);
  }
}

async function isolate(machine: Host): Promise<void> {
  for (const change of ['cut', 'mend'] as const) {
    for (const other of machines.filter((each) => each !== machine)) {
      machine[change](other);
      other[change](machine);
    }
    await (change === 'cut' ? setTimeout(PARTITION_MS) : request(clients, 'health'));
  }
}

function printInterval(minute: number, firstSample: number): void {
  for (const [i, name] of NAMES.entries()) {
    const recent = samples[i]!.slice(firstSample);
    const figures = [...RESOURCES.map((resource) => quantile(recent, resource, 0.5)), quantile(recent, 'rss', 1)];
    printRow([minute.toFixed(1), name, ...figures.map((figure) => figure.toFixed(0)), ` ${currentStep}`]);
  }
}

function printRow(cells: readonly string[]): void {
  console.log(cells.map((cell) => cell.padStart(12)).join(''));
}
