import { AeronError, unlessRefused } from '../../agrona/internal.ts';
import { MemberDirectory } from '../../cluster/files/mod.ts';
import { defaultPlatform, type Platform } from '../../platform/mod.ts';
import { CommonContext, possibleAeronDirectories } from '../../protocol/internal.ts';
import { withProperties } from '../../threads/mod.ts';
import { ClusterNode } from '../cluster-node.ts';
import { ownDirectory } from '../directory-owner.ts';
import { APPLIED_BY_MEMBER, findIgnoredVariables, findUnknownNames } from '../ignored-settings.ts';
import type { LaunchSettings } from '../launch-settings.ts';
import { logTargetOf, newLog, warnTo } from '../log.ts';
import { type MemberAddress, parseMembers } from '../member-addresses.ts';
import { monitorMember } from '../member-monitor.ts';
import type { MonitorServer } from '../monitor-server.ts';
import { AutoRepair } from './auto-repair.ts';
import { recordEarlierRules } from './earlier-rules.ts';
import { lacksFoundingPermit } from './founding-permit.ts';
import { FullDisk } from './full-disk.ts';
import { adoptData, findMemberDirectory, leaveForJava } from './member-data.ts';
import type { MemberOptions } from './member-options.ts';
import { holdPorts } from './member-ports.ts';
import { checkSecurity, checkUnsecuredStart, type SecurityNote } from './member-security.ts';
import { type HostedService, ownEndpoints, productionOptions } from './production-options.ts';
import { chooseClusterMembers } from './restored-members.ts';
import { endedBySignals, type MemberNode, type ServedMember } from './served-member.ts';
import { checkMemberCount, checkMemory } from './storage-checks.ts';

/** The steps in the life of a member that depend on the kind of service. */
interface MemberLifecycle {
  /** Called again after the disk was full, and when the member has to copy a snapshot. */
  launch(): Promise<MemberNode>;
  beforeRelaunch?(signal: AbortSignal, isInterrupted: boolean): Promise<void>;
  beforeStop?(node: ClusterNode): Promise<void>;
  onClosed?(): void;
}

/** The ports, directories, credentials and log of a member in production. `serveMember` and the kit's `serve` run on it. */
export class MemberSite {
  readonly addresses: readonly MemberAddress[];
  readonly address: MemberAddress;
  /** Its warnings go to the member's log. */
  readonly platform: Platform;
  readonly credentials: string | undefined;
  readonly files: MemberDirectory;
  readonly aeronDirectoryName: string;
  readonly fullDisk: FullDisk;
  /** Where an earlier process of this member may have had its driver. */
  readonly #earlierDirectories: readonly string[];
  readonly #options: MemberOptions;
  readonly #log: NonNullable<LaunchSettings['log']>;

  /**
   * Checks the options, and writes nothing.
   * @param service the name of a kit service
   * @param module set if the service runs in a worker thread
   * @throws AeronError CONFIGURATION, INVALID_CREDENTIALS
   */
  constructor(options: MemberOptions, service: string | undefined, module: string | undefined) {
    const { member, dir, node = {} } = options;
    if (typeof dir !== 'string') {
      throw new AeronError(
        'CONFIGURATION',
        `option dir = ${dir} must be the directory for the data of the service, such as 'data'`,
      );
    }
    const addresses = parseMembers(options.members);
    const address = addresses[member];
    if (address === undefined) {
      throw new AeronError(
        'CONFIGURATION',
        `option member = ${member} must be from 0 to ${addresses.length - 1}, because there are ${addresses.length} members; ` +
          (Number.isInteger(member)
            ? 'list all members in the option members, in the same order on each'
            : 'pass the index of this member in that list'),
      );
    }
    this.#options = options;
    this.addresses = addresses;
    this.address = address;
    const { clock, environment } = defaultPlatform();
    this.#log = { logger: options.logger, logFormat: options.logFormat, logLevel: options.logLevel, service };
    const warn = warnTo(newLog(logTargetOf({ ...this.#log, member }, environment), clock));
    this.platform = withProperties(defaultPlatform(), new Map(), warn);
    this.credentials = checkSecurity({ ...options, module }, this.platform);
    const name = `${service ?? 'member'}-${member}`;
    this.files = findMemberDirectory(options, name, service, this.platform);
    const named = node.driver?.aeronDirectoryName;
    const driverName = `${name}-${address.port}`;
    this.aeronDirectoryName = named ?? CommonContext.chooseAeronDirectory(this.platform, driverName);
    this.#earlierDirectories = named === undefined ? possibleAeronDirectories(environment, driverName) : [];
    this.fullDisk = new FullDisk(this.files.root, this.aeronDirectoryName, this.platform);
  }

  /**
   * Takes over the directory, and runs the member until it is closed or the process receives a signal.
   * @param prepare called once this process owns the directory
   */
  async serve(note: SecurityNote | undefined, prepare: () => Promise<MemberLifecycle>): Promise<ServedMember> {
    const { addresses, address, platform, credentials, files, fullDisk } = this;
    const { member, node } = this.#options;
    const leaveDirectory = await fullDisk.retry(() => enterDirectory(files.root, address, this.#options, platform));
    let monitor: MonitorServer | undefined;
    const repair = new AutoRepair(files, this.#options, platform);
    const leave = (): void => {
      monitor?.close();
      leaveDirectory();
    };
    try {
      if (credentials === undefined) {
        checkUnsecuredStart(files, note, platform, node?.archive?.allowUnsecured);
      }
      await fullDisk.retry(() => adoptData(files, this.#options, platform));
      // In a restored directory, this notes the members that the next check counts.
      await fullDisk.retry(() => chooseClusterMembers(files, addresses, member));
      await fullDisk.retry(() => checkMemberCount(files, addresses.length, platform));
      await fullDisk.retry(() => recordEarlierRules(files, platform));
      const lifecycle = await prepare();
      const { beforeRelaunch, beforeStop = () => undefined, onClosed } = lifecycle;
      const launch = (): Promise<MemberNode> =>
        lifecycle.launch().catch(async (error) => ((await repair.tryAfter(error)) ? launch() : Promise.reject(error)));
      monitor = await monitorMember(this.#options.monitor, [files.clusterDir, files.archiveDir], platform, credentials);
      const relaunch = async (signal: AbortSignal, isInterrupted: boolean): Promise<MemberNode | undefined> => {
        await beforeRelaunch?.(signal, isInterrupted);
        return signal.aborted ? undefined : fullDisk.retry(launch, signal);
      };
      return endedBySignals(await fullDisk.retry(launch), fullDisk, repair, relaunch, beforeStop, () => {
        leaveForJava(files, platform);
        leave();
        onClosed?.();
      });
    } catch (error) {
      leave();
      throw error;
    }
  }

  /** Launches the components. For `MemberLifecycle.launch`. */
  async launch(hosted: HostedService): Promise<ClusterNode> {
    const { address, files, aeronDirectoryName, platform } = this;
    const usualTimeouts = files.has('java-compatible') ? 'upstream' : 'local-network';
    const { member, timeouts = usualTimeouts, node = {} } = this.#options;
    // Left by a process that was killed. No running process uses this directory, as it would also hold the ports.
    platform.files.removeTree(aeronDirectoryName);
    for (const directory of this.#earlierDirectories) {
      unlessRefused(() => platform.files.removeTree(directory));
    }
    checkMemory(aeronDirectoryName, platform);
    const clusterMembers = chooseClusterMembers(files, this.addresses, member);
    const join = this.#options.join ?? lacksFoundingPermit(files, member, platform);
    const given = { ...this.#options, ...(join !== undefined && { join }) };
    const options = productionOptions(given, { address, files, aeronDirectoryName, clusterMembers }, hosted);
    const unknown = findUnknownNames('option node', node, ['driver', 'archive', 'consensusModule']);
    for (const warning of [...unknown, ...(await findIgnoredVariables(options, timeouts))]) {
      platform.environment.warn(warning);
    }
    const launched = await ClusterNode.launch(options, { timeouts, log: this.#log, properties: APPLIED_BY_MEMBER });
    try {
      const list = new TextEncoder().encode(`${files.clusterDir}\n${files.archiveDir}`);
      platform.files.writeWhole(`${aeronDirectoryName}/${MemberDirectory.LIST_IN_DRIVER}`, list);
    } catch {
      // The member runs without it, and tools can be given its directory.
    }
    return launched;
  }
}

/**
 * Marks the directory as used by this process, and fails if another process runs this member. Returns a function
 * that releases the directory.
 */
async function enterDirectory(
  directory: string,
  address: MemberAddress,
  options: MemberOptions,
  platform: Platform,
): Promise<() => void> {
  const releasePorts = await holdPorts(address, options.member, platform, ownEndpoints(address, options));
  try {
    return ownDirectory(directory, [], 0o700);
  } finally {
    releasePorts();
  }
}
