import {
  AeronError,
  AtomicBuffer,
  absolutePath,
  MIB,
  MILLISECOND_NS,
  messageOf,
  SECOND_NS,
} from '../agrona/internal.ts';
import { ClusterMarkFile, MemberDirectory } from '../cluster/files/mod.ts';
import {
  ClusterNode,
  type ClusterNodeOptions,
  heap,
  type LogOptions,
  logTargetOf,
  moduleUrl,
  monitorMember,
  newLog,
  ownDirectory,
  warnTo,
  withProperties,
} from '../launch/internal.ts';
import { defaultPlatform, type Platform } from '../platform/mod.ts';
import { CommonContext } from '../protocol/internal.ts';
import { type AnyService, checkNames, type Duration, type Service } from './definition/mod.ts';
import { FullDisk } from './full-disk.ts';
import { newRunningHandler, type RunningHandler, watchHandlers } from './handler-watch.ts';
import {
  appVersionOf,
  changedMemberCount,
  memberCountFile,
  outlineOf,
  readInterruptedCall,
  readMemberCount,
  readServiceNote,
  type StopSignal,
  thisThread,
  writeMemberCount,
  writeServiceNote,
} from './host/mod.ts';
import { type Hold, InterruptedStart } from './interrupted-start.ts';
import { addressOf, holdPorts } from './member-ports.ts';
import type { ReleasePolicy } from './member-releases.ts';
import { checkSecurity, checkUnsecuredStart } from './member-security.ts';
import { endpointsOf, type MemberAddress, parseMembers } from './members.ts';
import { keepRelease, loadRelease, readRelease } from './release/mod.ts';
import { chooseClusterMembers } from './restored-members.ts';
import { retentionOf } from './retention.ts';
import { endedBySignals, type MemberNode, type ServedMember } from './served-member.ts';
import type { MemberThread } from './service-in-thread.ts';
import { serviceModuleOf } from './service-module.ts';
import { describeInterruption } from './skip-listener.ts';
import { awaitStopSnapshot } from './stop-snapshot.ts';

/**
 * The maximum number of connected clients, of which each member is one. The counters of a member are enough for 4800.
 * Upstream's default is 10.
 */
const MAX_CLIENTS = 4000;
/**
 * The term length of the log, of replays and of snapshots, in bytes. A message can be an eighth of it long, and each of
 * these streams uses up to three terms of memory. Upstream's default of 64 MiB does not fit into a container.
 */
const TERM_LENGTH = 4 * MIB;
/**
 * The length of the log after which the members take a snapshot. A restart applies about as much again, which takes some
 * seconds. A snapshot takes memory and processor time, so it must be rare: at 1,000 calls in a second, there is one in half an hour.
 */
const SNAPSHOT_LOG_LENGTH = 256 * MIB;
/** A service with few calls has a snapshot once a day, so that a new version of it applies no calls of long ago. */
const SNAPSHOT_INTERVAL_NS = 24 * 3600 * SECOND_NS;
/**
 * The space that a member needs in its Aeron directory: counters, the log that it writes or receives, and the
 * next log during an election.
 */
const MIN_MEMORY = 40 * MIB;

export interface ServeOptions extends LogOptions {
  /** The index of this member in `members`, starting with 0. */
  readonly member: number;
  /**
   * The addresses of all members, in the same order on each of them: ['a:9000', 'b:9000', 'c:9000']. A member uses five
   * consecutive ports: 9000 for clients, and 9001 to 9004 for the other members.
   */
  readonly members: readonly string[];
  /**
   * Whether this member is new to a cluster that is running. As long as it has no data, it then waits until it is added:
   * `aeron members a:9000 add 1 b:9000`. A member that has data ignores this, and follows the list of members in its log.
   */
  readonly join?: boolean;
  /** The parent directory for the data of the service. Each member creates its own subdirectory, such as 'data/ledger-0'. */
  readonly dir: string;
  /**
   * The module that exports the definition: `new URL('./ledger.js', import.meta.url)`. The member then runs in a worker
   * thread, and keeps answering while this thread is busy. Without it, the member runs on the event loop of this
   * thread, which is slower.
   */
  readonly module?: string | URL;
  /**
   * When a member acknowledges a message as stored. 1 (the default): after it has been written to disk, so that
   * answered calls survive a power failure of all members. 0: after it has been passed to the operating system, which
   * is faster, and sufficient for tests.
   */
  readonly fileSyncLevel?: 0 | 1 | 2;
  /**
   * The timeouts of the cluster, which must be the same on all members. 'local-network' (the default): a new leader is
   * elected after one second of silence, and at the start, two of three members wait five seconds for the third.
   * 'upstream': ten and sixty seconds, for members in different locations, or on machines that may pause for seconds.
   */
  readonly timeouts?: 'local-network' | 'upstream';
  /**
   * Whether a handler that reads the clock, uses `Math.random()` or is otherwise not deterministic fails, with an
   * error that names the line and the alternative. true by default: without this check, such a handler makes the
   * state of the members diverge.
   */
  readonly determinismGuard?: boolean;
  /**
   * The time after which a command, timer or query is reported as slow, in milliseconds: in the log, by `aeron doctor`
   * and by the other tools. All other calls wait while a handler runs. 100 ms by default; 0 disables the report.
   */
  readonly handlerBudgetMs?: number;
  /**
   * The TCP address at which the member serves `/healthz`, `/readyz` and `/metrics` over HTTP (with `credentials`, metrics need a token):
   * '0.0.0.0:7421', or a port of localhost. By default, it is the value of the variable AERON_MONITOR, or else there is no server.
   */
  readonly monitor?: string | number;
  /**
   * Whether a graceful stop takes a snapshot, so that the next start replays no call and can have other handlers. true by default.
   * None is taken if only some members stop while commands keep arriving.
   */
  readonly snapshotOnStop?: boolean;
  /**
   * The time within which calls, results, topic messages and deleted state are erased from the disk, such as '30d'; by default
   * AERON_RETENTION, or else no limit. Give the same to all members. See docs/operate/personal-data.md.
   */
  readonly retention?: Duration | undefined;
  /**
   * The value from an ANSWERS_CHANGED error, such as '8352-1f0c22ab'; by default AERON_ACCEPT_CHANGED_REPLAY. The member then starts
   * although its replay gives other results than clients were told. The value names one difference, so it accepts no later change.
   */
  readonly acceptChangedReplay?: string;
  /**
   * The path or the contents of `member.key` from `aeron credentials`; by default AERON_CREDENTIALS. All traffic is then
   * encrypted and authenticated. Changes of the file apply within a second.
   */
  readonly credentials?: string | undefined;
  /** A module whose default export returns a custom `Authenticator` for the sessions of clients. See docs/operate/security.md. */
  readonly authenticator?: string | URL;
  /** The functions that perform the effects of the service, in this thread. Without them, start a worker with `runEffects`. */
  readonly effects?: object;
  /** Further options for the media driver, the archive and the consensus module, as for `ClusterNode.launch`. */
  readonly node?: Partial<Omit<ClusterNodeOptions, 'services'>>;
}

const OPTIONS: Readonly<Record<keyof ServeOptions, true>> = {
  member: true,
  members: true,
  join: true,
  dir: true,
  module: true,
  fileSyncLevel: true,
  timeouts: true,
  determinismGuard: true,
  handlerBudgetMs: true,
  monitor: true,
  logger: true,
  logFormat: true,
  snapshotOnStop: true,
  retention: true,
  acceptChangedReplay: true,
  credentials: true,
  authenticator: true,
  effects: true,
  node: true,
};

/** Starts a member; see `serve`. */
export async function launchMember(given: Service | string | URL, options: ServeOptions): Promise<ServedMember> {
  const { member, timeouts = 'local-network' } = options;
  if (thisThread.isLoadingService) {
    throw new AeronError(
      'CONFIGURATION',
      'it starts a member, and every member would load it again; define the service in a separate module, and start the member elsewhere',
    );
  }
  checkNames('serve', options, OPTIONS);
  const { service, release, program } = programOf(given, options);
  if (typeof service.state !== 'function' || typeof options.dir !== 'string') {
    throw new AeronError(
      'CONFIGURATION',
      typeof options.dir === 'string'
        ? 'the first parameter of serve must be a service created by defineService, or the path of a release'
        : `option dir = ${options.dir} must be the directory for the data of the service, such as 'data'`,
    );
  }
  const addresses = parseMembers(options.members);
  const address = addresses[member];
  if (address === undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `option member = ${member} must be from 0 to ${addresses.length - 1}, because there are ${addresses.length} members; list ` +
        'all members in the option members, in the same order on each',
    );
  }
  const { clock, environment } = defaultPlatform();
  const log = { logger: options.logger, logFormat: options.logFormat, service: service.name };
  const warn = warnTo(newLog(logTargetOf({ ...log, member }, environment), clock));
  const platform = withProperties(defaultPlatform(), new Map(), warn);
  const credentials = checkSecurity({ ...options, module: program }, platform);
  const startWorker =
    options.effects === undefined ? undefined : (await import('./effect-worker.ts')).prepareMemberWorker(options, warn);
  const directory = absolutePath(platform, `${options.dir}/${service.name}-${member}`);
  const aeronDirectoryName =
    options.node?.driver?.aeronDirectoryName ??
    `${CommonContext.defaultAeronDirectoryName(platform.environment)}-${service.name}-${member}-${address.port}`;
  const fullDisk = new FullDisk(directory, aeronDirectoryName, platform);
  const leaveDirectory = await fullDisk.retry(() => enterDirectory(directory, address, member, platform));
  try {
    const files = new MemberDirectory(
      platform.files,
      directory,
      options.node?.consensusModule?.clusterDir,
      options.node?.archive?.archiveDir,
    );
    if (credentials === undefined) {
      checkUnsecuredStart(files, platform, options.node?.archive?.allowUnsecured);
    }
    const { clusterDir, archiveDir } = files;
    const clusterMembers = await fullDisk.retry(() => chooseClusterMembers(files, addresses, member));
    await fullDisk.retry(() => checkMemberCount(files, addresses.length, platform));
    let module =
      release === undefined
        ? program
        : moduleUrl(await fullDisk.retry(() => keepRelease(release, directory, platform.files)));
    const stopSignal = new Int32Array(new SharedArrayBuffer(4));
    const place = {
      addresses,
      address,
      clusterMembers,
      files,
      aeronDirectoryName,
      stopSignal,
      policy: { credentials, program },
    };
    const running = newRunningHandler();
    const launch = async (hold?: Hold): Promise<ClusterNode> => {
      // Tools still need the earlier module for the log before the first release.
      const code = release === undefined ? { module } : { module: undefined, ...readServiceNote(directory, platform) };
      writeServiceNote(
        directory,
        {
          ...code,
          name: service.name,
          determinismGuard: options.determinismGuard ?? true,
          isUnsecured: credentials === undefined,
        },
        platform,
      );
      // Left by a process that was killed. No running process uses this directory, as it would also hold the ports.
      platform.files.removeTree(aeronDirectoryName);
      checkMemory(aeronDirectoryName, platform);
      try {
        return await ClusterNode.launch(await nodeOptions(service, options, { ...place, module, hold }, running), {
          timeouts,
          log,
        });
      } catch (error) {
        if (module === undefined || !AeronError.hasCode(error, 'COPY_DIFFERS')) {
          throw error;
        }
        platform.environment.warn(
          `${messageOf(error)}. The given one runs in this thread, which is slower; import it from that module to use a worker thread`,
        );
        module = undefined;
        return launch();
      }
    };
    const start = await interruptedStartOf(service as AnyService, options, place, platform);
    let hold = await start?.next();
    let closeWorker: (() => Promise<void>) | undefined;
    const launchNode = async (): Promise<MemberNode> => {
      const node = await launch(hold);
      closeWorker ??= hold === undefined ? startWorker?.(aeronDirectoryName) : undefined;
      return { node, hold };
    };
    const relaunch = async (signal: AbortSignal): Promise<MemberNode | undefined> => {
      hold = await start?.next(signal);
      return signal.aborted ? undefined : fullDisk.retry(launchNode, signal);
    };
    const monitor = await monitorMember(options.monitor, [clusterDir, archiveDir], platform, credentials);
    const first = await fullDisk.retry(launchNode).catch((error) => {
      monitor?.close();
      throw error;
    });
    const endWatch = watchHandlers(service as AnyService, running, platform, directory, options.members);
    const beforeStop = async ({ ended }: ClusterNode) => {
      await closeWorker?.();
      return options.snapshotOnStop === false || hold ? undefined : awaitStopSnapshot(stopSignal, ended, platform);
    };
    return endedBySignals(first, fullDisk, relaunch, beforeStop, () => {
      monitor?.close();
      endWatch();
      void closeWorker?.();
      leaveDirectory();
      const call = readInterruptedCall(service as AnyService, files, platform);
      if (call !== undefined) {
        platform.environment.warn(describeInterruption(call, options.members));
      }
    });
  } catch (error) {
    leaveDirectory();
    throw error;
  }
}

/** Returns undefined unless the member has exited during a call. */
async function interruptedStartOf(
  service: AnyService,
  { member: memberId, members }: ServeOptions,
  { files, address, policy }: Pick<Place, 'files' | 'address' | 'policy'>,
  platform: Platform,
): Promise<InterruptedStart | undefined> {
  const call = readInterruptedCall(service, files, platform);
  if (call === undefined) {
    return undefined;
  }
  const consensusAddress = (await addressOf(address.host, platform)).withPort(address.port + 1);
  const memberCount = changedMemberCount(files.root, platform, files.clusterDir) ?? members.length;
  const member = {
    directory: files,
    consensusAddress,
    memberId,
    memberCount,
    members,
    credentials: policy.credentials,
  };
  return new InterruptedStart(call, member, `${outlineOf(service).textHash} ${heap.limit}`, platform);
}

/** @throws AeronError CONFIGURATION, MISSING_RELEASE, INVALID_RELEASE, RELEASE_LOAD_FAILED */
function programOf(given: Service | string | URL, { module }: ServeOptions) {
  if (typeof given !== 'string' && !(given instanceof URL)) {
    return { service: given, program: module === undefined ? undefined : moduleUrl(module) };
  }
  if (module !== undefined) {
    throw new AeronError('CONFIGURATION', `option module = ${module} has no use with the release ${given}; remove it`);
  }
  const program = moduleUrl(given);
  const release = readRelease(program, defaultPlatform().files);
  return { service: loadRelease(release), release, program };
}

/**
 * Marks the directory as used by this process, and fails if another process runs this member. Returns a function
 * that releases the directory.
 */
async function enterDirectory(
  directory: string,
  address: MemberAddress,
  member: number,
  platform: Platform,
): Promise<() => void> {
  const releasePorts = await holdPorts(address, member, platform);
  try {
    return ownDirectory(directory, [], 0o700);
  } finally {
    releasePorts();
  }
}

/**
 * Checks that the data belongs to a cluster with the same number of members. In a smaller cluster, this member may lack
 * entries that the removed members had; in a larger one, the new members could form a majority without any data.
 */
function checkMemberCount(
  { root: directory, clusterDir }: MemberDirectory,
  memberCount: number,
  platform: Platform,
): void {
  const before = readMemberCount(directory, platform);
  if (before === undefined) {
    if (platform.files.exists(`${directory}/archive/archive.catalog`)) {
      const file = memberCountFile(directory);
      throw new AeronError(
        'CONFIGURATION',
        `${file} is missing or empty, although ${directory} has the data of a cluster. With a different number of members, data could be ` +
          `lost: write the number of members that the cluster had into the file, such as: echo ${memberCount} > ${file}`,
      );
    }
    writeMemberCount(directory, { members: memberCount, format: 1 }, platform);
  } else if (before.members !== memberCount && changedMemberCount(directory, platform, clusterDir) === undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `${directory} has the data of a cluster of ${before.members} members, but the option members lists ${memberCount}, which could lose data: ` +
        'list the same members as before, or choose another dir. `aeron members` adds and removes members while the cluster runs',
    );
  }
}

interface Place {
  readonly addresses: readonly MemberAddress[];
  readonly address: MemberAddress;
  readonly clusterMembers: string;
  readonly files: MemberDirectory;
  readonly module: string | undefined;
  readonly hold: Hold | undefined;
  readonly stopSignal: StopSignal;
  readonly policy: ReleasePolicy;
  readonly aeronDirectoryName: string;
}

async function nodeOptions(
  service: Service,
  {
    member,
    join,
    acceptChangedReplay,
    fileSyncLevel = 1,
    determinismGuard = true,
    handlerBudgetMs = 100,
    retention,
    credentials,
    authenticator,
    node = {},
  }: ServeOptions,
  {
    addresses,
    address,
    clusterMembers,
    files: { root: directory, clusterDir, archiveDir },
    aeronDirectoryName,
    module,
    hold,
    stopSignal,
    policy,
  }: Place,
  running: RunningHandler,
): Promise<ClusterNodeOptions> {
  const replicationChannel = `aeron:udp?endpoint=${address.host}:0`;
  const appVersion = appVersionOf(service);
  const ingressEndpoints = addresses.map(({ host, port }) => `${host}:${port}`);
  const isNumbered = defaultPlatform().environment.get('AERON_CLUSTER_ID') !== undefined;
  const ownClusterId = () => clusterIdIn(`${directory}/cluster`, defaultPlatform()) ?? clusterIdOf(service.name);
  const clusterId = node.consensusModule?.clusterId ?? (isNumbered ? undefined : ownClusterId());
  const cluster = clusterId === undefined ? {} : { clusterId };
  const containerOptions = { determinismGuard, appVersion, handlerBudgetNs: handlerBudgetMs * MILLISECOND_NS };
  const options = { isReporting: true, verifies: 'replay', acceptChangedReplay, directory, stopSignal } as const;
  const retained = retentionOf(retention, defaultPlatform());
  const thread = {
    outline: outlineOf(service as AnyService),
    options: { ...options, ...retained?.host },
    policy,
    running,
    archiveDir,
    clusterDir,
    containerOptions,
  };
  const hosted = hold
    ? { clusteredService: hold.service, determinismGuard: false }
    : await serviceOf(service, module, ingressEndpoints, thread);
  return {
    driver: {
      aeronDirectoryName,
      ipcTermBufferLength: TERM_LENGTH,
      lowStorageWarningThreshold: 0,
      ...node.driver,
      ...(credentials !== undefined && { credentials }),
    },
    archive: {
      archiveDir,
      controlChannel: `aeron:udp?endpoint=${endpointsOf(address).at(-1)}`,
      replicationChannel,
      recordingEventsEnabled: false,
      fileSyncLevel,
      catalogFileSyncLevel: fileSyncLevel,
      ...node.archive,
    },
    consensusModule: {
      ...cluster,
      clusterDir,
      memberDir: directory,
      clusterMemberId: member,
      clusterMembers,
      ...(join !== undefined && { joinsCluster: join }),
      ingressChannel: 'aeron:udp',
      logChannel: `aeron:udp?term-length=${TERM_LENGTH}`,
      replicationChannel,
      fileSyncLevel,
      maxConcurrentSessions: MAX_CLIENTS,
      appVersion,
      agreedClusterTime: true,
      acceptSecondPublications: false,
      snapshotsInBackground: true,
      snapshotLogLength: SNAPSHOT_LOG_LENGTH,
      snapshotIntervalNs: SNAPSHOT_INTERVAL_NS,
      purgeLog: true,
      purgeUnlistedRecordings: true,
      ...retained?.consensusModule,
      ...(authenticator !== undefined && { authenticatorModule: moduleUrl(authenticator) }),
      ...node.consensusModule,
    },
    services: [{ ...cluster, ...containerOptions, ...hosted }],
  };
}

/**
 * Derives the cluster id of a service from its name, in the range 1 to 9973, so that consoles, metrics and alerts can
 * tell clusters apart. The files of members contain the id, so this function must never change.
 */
export function clusterIdOf(service: string): number {
  return 1 + new TextEncoder().encode(service).reduce((hash, byte) => (31 * hash + byte) % 9973, 0);
}

/** Reads the cluster id from existing data; undefined if there is none. Earlier releases may have used another id. */
function clusterIdIn(clusterDir: string, { files }: Platform): number | undefined {
  const path = `${clusterDir}/${ClusterMarkFile.FILENAME}`;
  try {
    return files.exists(path)
      ? ClusterMarkFile.headerIn(path, AtomicBuffer.copyOf(files.readWhole(path))).clusterId
      : undefined;
  } catch {
    // The member reports the damaged file when it starts.
    return undefined;
  }
}

/**
 * Returns the service itself to run it in this thread, or its module to run it in a worker thread, which reports the
 * running handler to this one.
 */
async function serviceOf(
  service: Service,
  module: string | URL | undefined,
  ingressEndpoints: readonly string[],
  thread: MemberThread,
): Promise<ClusterNodeOptions['services'][number]> {
  if (module === undefined) {
    const { serviceInThisThread } = await import('./service-in-this-thread.ts');
    return { clusteredService: serviceInThisThread(service as AnyService, ingressEndpoints, thread) };
  }
  const { serviceModule, serviceArguments = [] } = serviceModuleOf(moduleUrl(module), service.name, ingressEndpoints);
  return { serviceModule, serviceArguments: [...serviceArguments, thread] };
}

function checkMemory(aeronDirectoryName: string, { files }: Platform): void {
  const parent = aeronDirectoryName.slice(0, aeronDirectoryName.lastIndexOf('/'));
  const free = files.exists(parent) ? files.usableSpace(parent) : Infinity;
  if (free < MIN_MEMORY) {
    throw new AeronError(
      'STORAGE_SPACE',
      `${parent} has ${Math.floor(free / MIB)} MiB of free space, and a member needs at least ${MIN_MEMORY / MIB}: give a container more with ` +
        "--shm-size=256m, or set the option node to { driver: { aeronDirectoryName: '...' } } with a directory on another file system",
    );
  }
}
