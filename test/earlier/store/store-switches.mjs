// node store-switches.mjs <checkout> <switches.gz>
// Changes the code of simulated clusters in each of the four ways, and records each run of a member: its code, its first
// snapshot, its log entries, and its replicated state after each entry. In a pause, it also records a snapshot.
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';

const [checkout, file] = process.argv.slice(2);
const load = (path) => import(pathToFileURL(`${checkout}/build/${path}.js`).href);
const { KitService } = await load('src/kit/host/mod');
const { writeSnapshot } = await load('src/kit/host/machine/snapshot-stream');
const { Upgrade } = await load('src/kit/host/upgrade/upgrade');
const { loadRelease } = await load('src/kit/release/mod');
const { feesRelease } = await load('test/kit/releases/fees');
const { releaseSite } = await load('test/kit/releases/release-site');
const { UpgradedCluster } = await load('test/kit/upgrade/upgraded-cluster');

const base64 = (bytes) => Buffer.from(bytes).toString('base64');
const textOf = ({ bytes }) => Buffer.from(bytes).toString();
const first = feesRelease(1);
const MIGRATE = 'migrate: { 1: ({ count, total }) => ({ count, total: 100 * total }) }';
const FAIL = 'migrate: { 1() { throw new Error("no"); } }';
const second = feesRelease(200, { version: 2, parts: MIGRATE });
const withPrevious = (parts) =>
  feesRelease(200, { version: 2, before: `{${textOf(first)}\n}`, parts: `previous: exports.fees, ${parts}` });

/** The code with which members are being started. */
let code;
let runs;

function snapshotOf(header, bytes) {
  const messages = [];
  const offer = (buffer, offset, length) => messages.push(base64(buffer.copyBytes(offset, length)));
  Array.from(writeSnapshot(header, bytes, { maxMessageLength: 8192, offer }));
  return messages;
}

function after({ prototype }, method, listener) {
  const original = prototype[method];
  prototype[method] = function (...given) {
    original.apply(this, given);
    listener(this, ...given);
  };
}

function record({ run, cluster, core, format, version, replicated }, time, entry) {
  const header = { format, service: core.service.name, serviceVersion: version };
  run.entries.push({
    position: cluster.logPosition,
    timeMs: Number(time),
    ...entry,
    stateHash: createHash('sha256').update(replicated).digest('hex').slice(0, 16),
    ...(core.pausedAt === cluster.logPosition && { snapshot: snapshotOf(header, replicated) }),
  });
}

after(Upgrade, 'restore', (upgrade, header, bytes) => {
  upgrade.snapshot = snapshotOf(header, bytes);
});
after(KitService, 'onStart', (service) => {
  service.run = { code: textOf(code), snapshot: service.upgrade.snapshot, entries: [] };
  runs.push(service.run);
});
after(KitService, 'onTimerEvent', (service, id, time) => record(service, time, { timer: String(id) }));
after(KitService, 'onNewLeadershipTermEvent', (service, { appVersion, timestamp }) =>
  record(service, timestamp, { appVersion }),
);
after(KitService, 'onSessionMessage', (service, session, time, buffer, offset, length) =>
  record(service, time, {
    message: base64(buffer.copyBytes(offset, length)),
    session: session && { id: session.id, principal: base64(session.encodedPrincipal) },
  }),
);

async function withDefinitions(change) {
  const cluster = new UpgradedCluster(loadRelease(first));
  const client = await cluster.simulated.connect();
  const pay = () => cluster.simulated.settled(Promise.all([client.pay(), client.remind()]));
  await pay();
  await cluster.untilActive();
  await change(cluster, pay);
  await cluster.untilVersion(2);
  await pay();
  await cluster.assertAlike();
}

function withReleases(change) {
  const { site, open, agree, replace, services } = releaseSite();
  return site.play(async () => {
    const operator = await open();
    const pay = () => Promise.all([operator.client.pay(), operator.client.remind()]);
    await pay();
    await change({ ...operator, replace }, pay);
    await site.until('version 2', () => services.every(({ version }) => version === 2));
    await pay();
    await agree();
  });
}

const paths = {
  stop: () =>
    withDefinitions(async (cluster) => {
      cluster.simulated.cluster.leader.takeSnapshot();
      await cluster.run(3000);
      code = second;
      for (const start of [0, 1, 2].map((id) => cluster.kill(id))) {
        start(loadRelease(code));
      }
    }),
  previous: () =>
    withDefinitions(async (cluster, pay) => {
      code = withPrevious(FAIL);
      await cluster.replace(loadRelease(code));
      await cluster.untilError(/stays at version 1/);
      await pay();
      code = withPrevious(MIGRATE);
      await cluster.replace(loadRelease(code));
    }),
  deploy: () =>
    withReleases(async ({ deploy, rollback }, pay) => {
      await deploy(feesRelease(2));
      await pay();
      await rollback();
      await deploy(feesRelease(3, { version: 2, parts: FAIL })).catch(pay);
      await deploy(second, { dryRun: true });
      await deploy(second);
    }),
  image: () =>
    withReleases(async ({ replace }, pay) => {
      code = second;
      for (const id of [0, 1, 2]) {
        await replace(id, code);
        await pay();
      }
    }),
};

const recorded = {};
for (const [name, play] of Object.entries(paths)) {
  [code, runs] = [first, []];
  await play();
  // The longest run with each code.
  runs.sort((a, b) => a.entries.length - b.entries.length);
  recorded[name] = [...new Map(runs.map((run) => [run.code, run])).values()];
}
writeFileSync(file, gzipSync(JSON.stringify(recorded), { level: 9 }));
