import assert from 'node:assert/strict';
import { beginTimeline, MemberDirectory } from '../../../src/cluster/files/mod.ts';
import {
  fingerprintOf,
  keepRelease,
  loadRelease,
  type Release,
  setRestoreMark,
} from '../../../src/kit/code/release/mod.ts';
import { KitService, type ReleaseSource } from '../../../src/kit/host/mod.ts';
import { releaseStoreOf } from '../../../src/kit/member/member-releases.ts';
import { connect } from '../../../src/kit/mod.ts';
import { SimulatedThread } from '../../../src/kit/testing/simulated-thread.ts';
import { cancelWith, deployWith, releasesWith, rollBackWith } from '../../../src/operations/deploy.ts';
import type { MemberCredentials } from '../../../src/protocol/internal.ts';
import { Draw, SimulatedMediaDriver } from '../../../src/simulation/internal.ts';
import { IDLE_NS } from '../../idle-time.ts';
import { cryptography, issue, MEMBER } from '../../security/keys.ts';
import type { SuiteOptions } from '../../simulation/suites/suite.ts';
import { Site } from '../mistakes/site.ts';
import { type Fees, feesRelease } from './fees.ts';

const DIRECTORY = '/fees';

interface Setup extends SuiteOptions {
  readonly seed?: number;
  readonly members?: number;
  readonly loss?: number;
  /** The release with which the members begin; by default one with a fee of 1. */
  readonly image?: Release;
  /** null for an unsecured cluster. */
  readonly key?: MemberCredentials | null;
  /** Whether trials and snapshots take the way through a copy. */
  readonly hasCopies?: boolean;
  /** Whether a slice of a conversion has time for only one step. */
  readonly isSlow?: boolean;
  /** Returns why a member has no memory for so many bytes. */
  readonly lackOfMemory?: (member: number, length: number) => string | undefined;
}

/** As with a thread, the first poll finds no result. */
function fingerprintLater(release: Release) {
  let pollCount = 0;
  const fingerprint = fingerprintOf(release);
  return () => (pollCount++ === 0 ? 'pending' : fingerprint);
}

/** Lets the clock of a member jump at each reading while code of a release runs in its thread. */
function slowed(releases: ReleaseSource, service: () => KitService): ReleaseSource {
  const runWithin: ReleaseSource['runWithin'] = (_limitMs, task) => {
    const { clock } = service().cluster.aeron.context.platform;
    const { nanoTime } = clock;
    let readings = 0;
    clock.nanoTime = () => nanoTime.call(clock) + 20e6 * readings++;
    try {
      task();
    } finally {
      clock.nanoTime = nanoTime;
    }
  };
  return Object.assign(releases, { runWithin });
}

/** A simulated cluster whose members are started with release files, at first with a fee of 1. */
export function releaseSite({
  seed = 1,
  members = 3,
  loss = 0,
  key = MEMBER,
  image = feesRelease(1),
  hasCopies = false,
  isSlow = false,
  lackOfMemory,
  ...options
}: Setup = {}) {
  const images = new Array<Release>(members).fill(image);
  const services: KitService[] = [];
  const keyOf = (host: string) => (host.includes(':') ? issue(host) : key);
  const variablesOf = (host: string) => ({ AERON_CREDENTIALS: key ? JSON.stringify(keyOf(host)) : '' });
  /** Which members have a key when they decide whether to run code from the log. */
  const hasKey = images.map(() => key !== null);
  /** What the members have written to their logs. */
  const warnings: string[] = [];
  const onTrace: SuiteOptions['onTrace'] = (event) => {
    if (event.kind === 'warn') {
      warnings.push(event.detail);
    }
    options.onTrace?.(event);
  };
  const draw = Draw.seeded(seed, 'copies');
  const site = new Site(
    seed,
    members,
    loss,
    { idleNs: IDLE_NS, ...options, onTrace, cryptography, variablesOf },
    (id, { world, endpoints }) => {
      const disk = world.hosts.get(`disk-${id}`) ?? world.host(`disk-${id}`, { addresses: [`10.0.3.${id + 1}`] });
      const { platform } = disk.process('store');
      keepRelease(images[id]!, DIRECTORY, platform.files);
      const credentials = hasKey[id] ? undefined : JSON.stringify({ ...MEMBER, allowPlaintext: true });
      const releases = releaseStoreOf({ ...(key && { credentials }) }, images[id], platform, fingerprintLater);
      const thread = hasCopies
        ? new SimulatedThread(
            draw,
            () => world.now,
            () => service,
          )
        : undefined;
      const heap = lackOfMemory && { share: 0, collect() {}, lackOfMemory: (length = 0) => lackOfMemory(id, length) };
      const service: KitService = new KitService(loadRelease(images[id]!), endpoints, thread, {
        verifies: true,
        directory: DIRECTORY,
        releases: isSlow ? slowed(releases, () => service) : releases,
        ...(heap && { heap }),
      });
      services[id] = service;
      return service;
    },
  );

  const newStandbyService = (): KitService => {
    const disk = site.world.hosts.get('disk-standby') ?? site.world.host('disk-standby', { addresses: ['10.0.3.100'] });
    const { platform } = disk.process('store');
    keepRelease(image, DIRECTORY, platform.files);
    const releases = releaseStoreOf({}, undefined, platform);
    return new KitService(loadRelease(image), [], undefined, { verifies: true, directory: DIRECTORY, releases });
  };

  /** @param peer 'role:name' */
  const open = async (peer = 'operator:ops') => {
    const host = site.world.host(peer, { addresses: [`10.0.2.${site.world.hosts.size}`] });
    const { aeronDirectoryName } = SimulatedMediaDriver.launch(host);
    const { platform } = host.process('client');
    const client = await connect<Fees>({
      platform,
      aeronDirectoryName,
      members: site.endpoints,
      maxMessageLength: 8192,
    });
    return {
      client,
      deploy: (release: Release, plan?: Parameters<typeof deployWith>[2]) =>
        deployWith(client, release, { ...plan, platform }),
      rollback: (to?: string) => rollBackWith(client, { to, platform }),
      cancel: () => cancelWith(client, platform),
      list: () => releasesWith(client),
    };
  };

  /** Waits until all members have the same state, and checks that none has reported a difference. */
  const agree = async () => {
    const same = ({ upgrade }: KitService, id: number) =>
      upgrade?.core !== undefined && Buffer.compare(services[id]!.replicated, services[0]!.replicated) === 0;
    await site.until('all members agree', () => site.cluster.leader !== undefined && services.every(same));
    assert.doesNotMatch(site.reports.join(), /MEMBERS_DIFFER|ANSWERS_CHANGED|TypeError/);
  };

  const replace = async (id: number, release: Release) => {
    images[id] = release;
    site.restart(site.cluster.members[id]!);
    await agree();
  };

  /** Restarts the members one at a time, and gives them time to switch. */
  const ship = async (release: Release) => {
    for (const id of images.keys()) {
      await replace(id, release);
    }
    await site.sleep(1000);
    await agree();
  };

  const filesOf = (id: number) => site.world.hosts.get(`disk-${id}`)!.process('operator').platform.files;

  /** Leaves in each member's directory what a restore of the whole log does. The members are stopped. */
  const markRestored = () => {
    const position = Math.max(...services.map(({ cluster }) => cluster.logPosition));
    for (const member of site.cluster.members) {
      member.kill();
      const directory = new MemberDirectory(filesOf(member.id), DIRECTORY);
      filesOf(member.id).makeDirectories(directory.clusterDir);
      beginTimeline(directory, directory, position);
      setRestoreMark(DIRECTORY, filesOf(member.id));
    }
  };

  const startAll = (release: Release) => {
    images.fill(release);
    for (const member of site.cluster.members) {
      site.restart(member);
    }
  };
  const pathOf = ({ hash }: Release) => `${DIRECTORY}/releases/${hash}.release`;
  return {
    site,
    services,
    hasKey,
    warnings,
    open,
    agree,
    replace,
    ship,
    filesOf,
    pathOf,
    markRestored,
    startAll,
    newStandbyService,
  };
}
