import { AeronError, absolutePath, MIB, messageOf } from '../../agrona/internal.ts';
import { MemberDirectory } from '../../cluster/files/mod.ts';
import {
  ClusterNode,
  heap,
  logTargetOf,
  moduleUrl,
  monitorMember,
  newLog,
  ownDirectory,
  warnTo,
  withProperties,
} from '../../launch/internal.ts';
import { defaultPlatform, type Platform } from '../../platform/mod.ts';
import { CommonContext } from '../../protocol/internal.ts';
import { outlineOf, thisThread } from '../code/definition/mod.ts';
import { keepRelease, loadRelease, readRelease } from '../code/release/mod.ts';
import { type AnyService, checkNames, type Service } from '../definition/mod.ts';
import {
  changedMemberCount,
  memberCountFile,
  readInterruptedCall,
  readMemberCount,
  readServiceNote,
  writeMemberCount,
  writeServiceNote,
} from '../host/mod.ts';
import { type MemberAddress, parseMembers } from '../members.ts';
import { FullDisk } from './full-disk.ts';
import { newRunningHandler, watchHandlers } from './handler-watch.ts';
import { type Hold, InterruptedStart } from './interrupted-start.ts';
import { addressOf, holdPorts } from './member-ports.ts';
import { checkSecurity, checkUnsecuredStart } from './member-security.ts';
import { nodeOptions, type Place } from './node-options.ts';
import { chooseClusterMembers } from './restored-members.ts';
import { OPTIONS, type ServeOptions } from './serve-options.ts';
import { endedBySignals, type MemberNode, type ServedMember } from './served-member.ts';
import { describeInterruption } from './skip-listener.ts';
import { awaitStopSnapshot } from './stop-snapshot.ts';

/**
 * The space that a member needs in its Aeron directory: counters, the log that it writes or receives, and the
 * next log during an election.
 */
const MIN_MEMORY = 40 * MIB;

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
    options.effects === undefined
      ? undefined
      : (await import('../effect-worker.ts')).prepareMemberWorker(options, warn);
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
