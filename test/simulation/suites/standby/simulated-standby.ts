import { AeronError, type AgentInvoker, AgentLoop, livedTime } from '../../../../src/agrona/internal.ts';
import { CONSENSUS_MODULE_SERVICE_ID, isValidSnapshot, RecordingLog } from '../../../../src/cluster/files/mod.ts';
import type { ClusteredService } from '../../../../src/cluster/mod.ts';
import { StandbyEngine, type StandbyOptions } from '../../../../src/cluster/standby/mod.ts';
import type { Platform } from '../../../../src/platform/mod.ts';
import type { SimulatedHost, SimulatedProcess, SimulatedWorld } from '../../../../src/platform/simulated/mod.ts';
import {
  AERON_DIRECTORY,
  ARCHIVE_PORT,
  CLUSTER_DIRECTORY,
  CONSENSUS_PORT,
  launchArchive,
  launchDriver,
  launchService,
} from '../../../../src/simulation/member-components.ts';
import { SimulatedMember } from '../../../../src/simulation/simulated-member.ts';
import { sleepUntilDue } from '../../../../src/simulation/sleep-until-due.ts';

const STANDBY_ADDRESS = '10.0.0.100';
/** The settings of its driver, archive and services. They also make a cluster of one member on the same machine. */
const STANDBY_SETTINGS = { addresses: [STANDBY_ADDRESS], fileSyncLevel: 1, serviceCount: 1, consensusModule: {} };

/** A standby on the simulated host 'standby', in one loop. Its files survive when it is killed. */
export class SimulatedStandby {
  readonly host: SimulatedHost;
  /** The only member of a new cluster, on the files of the standby. It has not started. */
  readonly asMember: SimulatedMember;
  /** The errors and warnings of its components. */
  readonly errors: AeronError[] = [];
  /** The position up to which it has recorded the log, as of its last report. */
  position = 0;
  /** The id of the last member from which it has copied. */
  sourceId: number | undefined;
  #process: SimulatedProcess | undefined;
  #invokers: AgentInvoker[] = [];

  constructor(world: SimulatedWorld) {
    this.host = world.host('standby', { addresses: [STANDBY_ADDRESS] });
    this.asMember = new SimulatedMember(this.host, { id: 0, settings: STANDBY_SETTINGS });
  }

  /** Whether all components have started and none has ended. */
  get isRunning(): boolean {
    return this.#process?.isAlive === true && this.#invokers.every(({ isRunning }) => isRunning);
  }

  /**
   * Starts all components, after killing those from before.
   * @param members the addresses of the members
   */
  start(members: readonly string[], services: readonly ClusteredService[], options: StandbyOptions = {}): void {
    this.kill();
    this.asMember.removeMarkFiles();
    const node = this.host.process('standby');
    const platform = livedTime(node.platform);
    const onError = (_component: string, error: unknown) =>
      this.errors.push(AeronError.is(error) ? error : new AeronError('UNEXPECTED', String(error), { cause: error }));
    const base = { id: 0, settings: STANDBY_SETTINGS, onError, platform, idleStrategy: undefined };
    const driver = launchDriver(base);
    const loop = new AgentLoop(driver.newIdleStrategy());
    const { idleStrategy } = loop;
    const launchStandby = () =>
      StandbyEngine.launch({
        platform,
        idleStrategy,
        aeronDirectoryName: AERON_DIRECTORY,
        clusterDir: CLUSTER_DIRECTORY,
        clusterConsensusEndpoints: members.map((address) => `${address}:${CONSENSUS_PORT}`).join(),
        archiveEndpoint: `${STANDBY_ADDRESS}:${ARCHIVE_PORT}`,
        serviceCount: services.length,
        fileSyncLevel: STANDBY_SETTINGS.fileSyncLevel,
        clusterBackupIntervalNs: '2s',
        clusterBackupResponseTimeoutNs: '2s',
        clusterBackupProgressTimeoutNs: '1s',
        clusterBackupCoolDownIntervalNs: '200ms',
        errorHandler: (error) => onError('standby', error),
        eventsListener: {
          onBackupResponse: ({ memberId }) => {
            this.sourceId = memberId;
          },
          onLiveLogProgress: (_recordingId, position) => {
            this.position = position;
          },
        },
        ...options,
      }).invoker;
    this.#process = node;
    node.run(() => loop.doWork(), sleepUntilDue(loop, platform.clock));
    for (const launch of [
      () => driver.sharedAgentInvoker!,
      () => launchArchive({ ...base, idleStrategy }),
      launchStandby,
      ...services.map((service, id) => () => launchService({ ...base, idleStrategy }, service, id)),
    ]) {
      const invoker = launch();
      this.#invokers.push(invoker);
      loop.add(invoker);
    }
  }

  /** Kills the standby in the middle of its code, after this many more file or network operations. */
  killAfter(operations: number): void {
    this.#process?.killAfter(operations);
  }

  kill(): void {
    this.#process?.kill();
    this.#process = undefined;
    this.#invokers = [];
  }
}

/** Runs a function in a process of its own on a host, as an operator who looks at the files. */
export function onHost<T>(host: SimulatedHost, use: (platform: Platform) => T): T {
  const operator = host.process('operator');
  try {
    return use(operator.platform);
  } finally {
    operator.kill();
  }
}

/** The positions of the snapshots in the recording log of a standby or a member, in ascending order. */
export function snapshotsOn(host: SimulatedHost): number[] {
  return onHost(host, (platform) => RecordingLog.read(platform, CLUSTER_DIRECTORY))
    .filter((entry) => isValidSnapshot(entry) && entry.serviceId === CONSENSUS_MODULE_SERVICE_ID)
    .map(({ logPosition }) => logPosition);
}
