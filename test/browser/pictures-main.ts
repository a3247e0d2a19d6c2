/**
 * `node build/test/browser/pictures-main.js [both]`: takes the pictures of docs/operate/monitoring.md again. They show clusters
 * under load: one of this project ('typescript'), one of Java's Aeron ('java'), and one of both.
 */
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Page } from 'playwright-core';
import { prepareJava } from '../../scripts/java.ts';
import { startSteadyLoad } from '../cluster/steady-load.ts';
import { startConsole } from '../console/start-console.ts';
import { JavaCluster } from '../interop/java-cluster.ts';
import { type Language, Stage } from '../interop/stage.ts';
import { leaderOn, openPage, PAGES, showPage } from './console-page.ts';
import { take, takeEachLook } from './take-picture.ts';

/** Until the plots show something. */
const HISTORY_MS = 40_000;

const CLUSTERS: Readonly<Record<string, readonly Language[]>> = {
  both: ['typescript', 'java', 'typescript'],
  java: ['java', 'java', 'java'],
  typescript: ['typescript', 'typescript', 'typescript'],
};

prepareJava();
const wanted = process.argv.slice(2);
for (const [name, languages] of Object.entries(CLUSTERS)) {
  if (wanted.length > 0 && !wanted.includes(name)) {
    continue;
  }
  const stage = new Stage();
  try {
    await show(stage, name, languages);
  } finally {
    await stage.clear();
  }
}
process.exit(0);

async function show(stage: Stage, name: string, consensusModules: readonly Language[]): Promise<void> {
  const cluster = new JavaCluster(stage, {
    members: 3,
    consensusModules,
    hasWholeNodes: true,
    properties: { 'aeron.cluster.leader.heartbeat.timeout': '5s', 'aeron.cluster.startup.canvass.timeout': '12s' },
  });
  cluster.start();
  const services = cluster.members.map((member) => member.service('text'));
  const { url } = await startConsole(
    stage,
    cluster.members.map(({ aeronDirectory }) => dirname(aeronDirectory)),
  );
  const { page, close } = await openPage(url);
  const endLoad = await startSteadyLoad(cluster.ingressEndpoints);
  await page.getByText('Nothing is wrong.').waitFor();
  const leader = await leaderOn(page);
  await sleep(HISTORY_MS);
  await cluster.members[leader]!.ourTool('snapshot');
  if (name === 'both') {
    await takeAllPages(page);
  }
  await Promise.all([cluster.members[leader]!.kill(), services[leader]!.kill()]);
  await page.getByRole('heading', { level: 1, name: new RegExp(`^Member [^${leader}] leads$`) }).waitFor();
  await page.getByRole('link', { name: `Member ${leader} does not run` }).waitFor();
  await page.locator('.events .term', { hasText: 'because: leader' }).first().waitFor();
  await take(page, `killed-${name}`);
  await endLoad();
  await close();
}

async function takeAllPages(page: Page): Promise<void> {
  for (const name of PAGES) {
    await showPage(page, name);
    await takeEachLook(page, name.toLowerCase());
  }
  await showPage(page, 'Cluster');
}
