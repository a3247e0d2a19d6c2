import assert from 'node:assert/strict';
import { beginTimeline, MemberDirectory } from '../../../src/cluster/files/mod.ts';
import {
  fingerprintOf,
  keepRelease,
  loadRelease,
  type Release,
  type Rules,
  setRestoreMark,
} from '../../../src/kit/code/release/mod.ts';
import { KitService } from '../../../src/kit/host/mod.ts';
import { releaseStoreOf } from '../../../src/kit/member/member-releases.ts';
import { connect } from '../../../src/kit/mod.ts';
import { deployWith, releasesWith, rollBackWith, type SwitchOptions } from '../../../src/operations/deploy.ts';
import type { MemberCredentials } from '../../../src/protocol/internal.ts';
import { SimulatedMediaDriver } from '../../../src/simulation/internal.ts';
import type { SuiteOptions } from '../../../src/simulation/suite.ts';
import { IDLE_NS } from '../../idle-time.ts';
import { cryptography, issue, MEMBER } from '../../security/keys.ts';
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
}

/** As with a thread, the first poll finds no result. */
function fingerprintLater(release: Release) {
  let pollCount = 0;
  const fingerprint = fingerprintOf(release);
  return () => (pollCount++ === 0 ? 'pending' : fingerprint);
}

/** A simulated cluster whose members are started with release files, at first with a fee of 1. */
export function releaseSite({
  seed = 1,
  members = 3,
  loss = 0,
  key = MEMBER,
  image = feesRelease(1),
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
      services[id] = new KitService(loadRelease(images[id]!), endpoints, undefined, {
        verifies: true,
        directory: DIRECTORY,
        releases,
      });
      return services[id];
    },
  );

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
      deploy: (release: Release, plan?: SwitchOptions & { rules?: Rules }) =>
        deployWith(client, release, { ...plan, platform }),
      rollback: (to?: string) => rollBackWith(client, { to, platform }),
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
  return { site, services, hasKey, warnings, open, agree, replace, ship, filesOf, pathOf, markRestored, startAll };
}
