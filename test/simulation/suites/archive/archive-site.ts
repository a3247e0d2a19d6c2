import { MILLISECOND_NS, SECOND_NS } from '../../../../src/agrona/internal.ts';
import { AeronArchive, RecordingSignal } from '../../../../src/archive/client/mod.ts';
import { Aeron, type ExclusivePublication, type Subscription } from '../../../../src/client/internal.ts';
import { AeronError } from '../../../../src/platform/mod.ts';
import { type SimulatedHost, type SimulatedProcess, SimulatedWorld } from '../../../../src/platform/simulated/mod.ts';
import { InvariantError } from '../../../../src/simulation/invariant-error.ts';
import { SimulatedMediaDriver } from '../../../../src/simulation/simulated-media-driver.ts';
import { Story } from '../../../../src/simulation/story.ts';
import { SimulatedArchive } from '../../../archive/simulated-archive.ts';
import type { SuiteOptions } from '../suite.ts';
import type { ArchiveFault, ArchiveScenario, Interruption } from './archive-scenario.ts';

const ARCHIVE_ADDRESS = '10.0.0.1';
const CLIENT_ADDRESS = '10.0.0.2';
/** The channel on which other machines, and other archives, reach the archive. */
export const CONTROL_CHANNEL = `aeron:udp?endpoint=${ARCHIVE_ADDRESS}:8010`;
/** The id and the first term of the recorded stream. */
export const RECORDED_STREAM_ID = 33;
export const TERM_LENGTH = 64 * 1024;
const INITIAL_TERM_ID = 5;
/** The time after which a driver considers a silent client dead, and an image without its sender ended. */
const LIVENESS_NS = SECOND_NS;
/** Maximum time for any step when there are no faults. */
export const RECOVERY_NS = 120 * SECOND_NS;
const STEP_NS = MILLISECOND_NS / 10;

/** A client of the archive and its process. */
interface Client {
  readonly program: SimulatedProcess;
  readonly aeron: Aeron;
  readonly archive: AeronArchive;
}

/** The machines of a run, with an archive and its client. Causes faults, and repairs them. */
export class ArchiveSite {
  readonly world: SimulatedWorld;
  readonly story: Story;
  readonly archiveHost: SimulatedHost;
  /** The last error that the archive has sent without a request: the reason why a recording has ended. */
  told: string | undefined;
  /** The last replication that has ended, whether or not its copy was complete. */
  endedReplicationId: number | undefined;
  readonly #scenario: ArchiveScenario;
  readonly #clientHost: SimulatedHost;
  #archiveDriver: SimulatedMediaDriver | undefined;
  #clientDriver: SimulatedMediaDriver | undefined;
  #engine: SimulatedArchive | undefined;
  #client: Client | undefined;

  constructor(scenario: ArchiveScenario, options: SuiteOptions) {
    const { seed, isRemote } = scenario;
    this.#scenario = scenario;
    this.world = new SimulatedWorld({ seed, ...options });
    this.story = new Story(() => this.world.now);
    this.archiveHost = this.world.host('archive', { addresses: [ARCHIVE_ADDRESS] });
    this.#clientHost = isRemote ? this.world.host('client', { addresses: [CLIENT_ADDRESS] }) : this.archiveHost;
  }

  get archive(): AeronArchive {
    return this.#client!.archive;
  }

  get aeron(): Aeron {
    return this.#client!.aeron;
  }

  /** The channel of recorded streams, from the client to the archive. */
  get recordedChannel(): string {
    return this.#scenario.isRemote ? `aeron:udp?endpoint=${ARCHIVE_ADDRESS}:9100` : 'aeron:ipc';
  }

  /** The channel of a publication whose recorded stream starts at this position. */
  recordedChannelFrom(position: number): string {
    const termId = INITIAL_TERM_ID + Math.floor(position / TERM_LENGTH);
    const separator = this.#scenario.isRemote ? '|' : '?';
    const begin = `init-term-id=${INITIAL_TERM_ID}|term-id=${termId}|term-offset=${position % TERM_LENGTH}`;
    const mtu = this.#scenario.isRemote ? '' : '|mtu=8k';
    return `${this.recordedChannel}${separator}term-length=64k|${begin}${mtu}`;
  }

  /** The channel of replays, from the archive to the client. */
  get replayChannel(): string {
    return this.#scenario.isRemote ? `aeron:udp?endpoint=${CLIENT_ADDRESS}:9000` : 'aeron:ipc';
  }

  strike(fault: ArchiveFault): void {
    this.story.visit(`fault: ${fault.kind}`);
    const disk = this.archiveHost.disk('/');
    switch (fault.kind) {
      case 'none':
        return;
      case 'kill':
        this.story.tell(`the archive is killed after ${fault.operations} times '${fault.name ?? 'any operation'}'`);
        this.#engine?.killAfter(fault.operations, fault.name);
        return;
      case 'crash':
        if (fault.at === undefined) {
          this.#crash(fault);
        } else {
          const engine = this.#engine;
          engine?.killAfter(fault.at.operations, fault.at.name, () => {
            engine.kill();
            // The interrupted code ends first. Without memory, it could run forever.
            this.world.after(0, () => this.#crash(fault));
          });
        }
        return;
      case 'full':
        this.story.tell('the disk is full');
        disk.setCapacity(0);
        return;
      case 'errors':
        this.story.tell('the disk fails');
        disk.set(fault);
        return;
    }
  }

  /** Triggers a fault that is still waiting for an operation of the archive. */
  strikeAtLast(fault: ArchiveFault): void {
    if (fault.kind === 'kill') {
      this.#engine?.kill();
    } else if (fault.kind === 'crash' && fault.at !== undefined && this.#engine?.isAlive === true) {
      this.#crash(fault);
    }
  }

  #crash({ unsynced }: Pick<Extract<ArchiveFault, { kind: 'crash' }>, 'unsynced'>): void {
    this.story.tell(`the power fails, what was not synced is ${unsynced}`);
    this.archiveHost.crash({ unsynced });
  }

  /** Whether a fault may have caused the error. It never causes an InvariantError. */
  isExcused(error: unknown, fault: ArchiveFault): boolean {
    return !(error instanceof InvariantError) && AeronError.is(error) && fault.kind !== 'none';
  }

  closeArchive(): void {
    this.#engine?.close();
  }

  /** Closes the archive, and waits until its driver has noticed. */
  endArchive(): void {
    this.#engine?.close();
    this.story.tell('the archive is closed');
    this.world.run(3 * LIVENESS_NS);
  }

  /** Starts an archive that is killed during its start, or whose machine loses power. Does nothing if one is running. */
  startInVain({ operations, name, unsynced }: Interruption): void {
    if (this.#isArchiveRunning) {
      return;
    }
    this.#repair();
    let starting: SimulatedProcess | undefined;
    try {
      this.#launchArchive((archive) => {
        starting = archive;
        archive.killAfter(operations, name);
      });
      this.#engine?.kill();
    } catch (error) {
      if (starting?.isAlive !== false) {
        throw error;
      }
    }
    this.story.tell(`it is killed while it starts${unsynced === undefined ? '' : ', and the power fails'}`);
    if (unsynced !== undefined) {
      this.archiveHost.crash({ unsynced });
    }
  }

  /** Ends all faults, and starts the drivers, the archive and the client if they are not running. */
  becomeSound(): void {
    this.#repair();
    if (!this.#isArchiveRunning) {
      this.#launchArchive();
    }
    this.#client = this.#connect();
  }

  get #isArchiveRunning(): boolean {
    return this.#engine?.isAlive === true && !this.#engine.isClosed;
  }

  #repair(): void {
    const disk = this.archiveHost.disk('/');
    disk.set({ writeError: 0, syncError: 0, readError: 0, syncLatencyNs: 0 });
    disk.setCapacity(1024 ** 4);
    this.closeClient();
    if (this.#archiveDriver?.isAlive !== true) {
      this.#engine?.kill();
      this.#archiveDriver = this.#launchDriver(this.archiveHost);
    }
    if (!this.#scenario.isRemote) {
      this.#clientDriver = this.#archiveDriver;
    } else if (this.#clientDriver?.isAlive !== true) {
      this.#clientDriver = this.#launchDriver(this.#clientHost);
    }
  }

  closeClient(): void {
    const client = this.#client;
    this.#client = undefined;
    if (client === undefined) {
      return;
    }
    try {
      client.archive.close();
      client.aeron.close();
    } catch {
      // The client or its driver is dead.
    }
    client.program.kill();
    // Wait until the driver has noticed that the client is gone, and the archive that the session is.
    this.world.run(3 * LIVENESS_NS);
  }

  end(): void {
    this.#client?.archive.close();
    this.#client?.aeron.close();
    this.#engine?.close();
    this.#clientDriver?.close();
    if (this.#clientDriver !== this.#archiveDriver) {
      this.#archiveDriver?.close();
    }
  }

  publish(channel: string, streamId: number): ExclusivePublication {
    const { aeron } = this;
    const id = aeron.asyncAddExclusivePublication(channel, streamId);
    return this.#added('publication', () => aeron.getExclusivePublication(id));
  }

  subscribe(channel: string, streamId: number): Subscription {
    const { aeron } = this;
    const id = aeron.asyncAddSubscription(channel, streamId);
    return this.#added('subscription', () => aeron.getSubscription(id));
  }

  #added<T>(what: string, get: () => T | undefined): T {
    let resource: T | undefined;
    this.until(`there is a ${what}`, () => {
      resource ??= get();
      return resource !== undefined;
    });
    return resource!;
  }

  until(what: string, condition: () => boolean): void {
    const deadlineNs = this.world.now + RECOVERY_NS;
    while (!condition()) {
      if (this.world.now > deadlineNs) {
        throw new InvariantError(`timed out waiting until ${what}`);
      }
      this.idle();
    }
  }

  /** Runs the world and the client for a moment. */
  idle(): void {
    const { aeron, archive, program } = this.#client!;
    aeron.conductorAgentInvoker!.invoke();
    const error = archive.pollForErrorResponse();
    if (error !== undefined) {
      this.#hear(error);
    }
    program.platform.park(STEP_NS);
  }

  #launchDriver(host: SimulatedHost): SimulatedMediaDriver {
    return SimulatedMediaDriver.launch(host, {
      dirDeleteOnStart: true,
      timerIntervalNs: LIVENESS_NS / 10,
      clientLivenessTimeoutNs: LIVENESS_NS,
      imageLivenessTimeoutNs: LIVENESS_NS,
      publicationUnblockTimeoutNs: 2 * LIVENESS_NS,
      publicationLingerTimeoutNs: LIVENESS_NS / 2,
    });
  }

  #launchArchive(prepare?: (archive: SimulatedProcess) => void): void {
    this.#engine?.kill();
    // The driver releases the resources of a dead archive only after its timeout.
    const deadlineNs = this.world.now + RECOVERY_NS;
    for (;;) {
      try {
        this.#engine = SimulatedArchive.launch(this.archiveHost, this.#archiveOptions(), prepare);
        this.story.tell('the archive is up');
        return;
      } catch (error) {
        if (!AeronError.is(error) || error.code !== 'ACTIVE_ARCHIVE' || this.world.now > deadlineNs) {
          throw error;
        }
        this.world.run(SECOND_NS);
      }
    }
  }

  #archiveOptions() {
    const { fileSyncLevel, checksum, segmentFileLength, isRemote } = this.#scenario;
    return {
      archiveId: 7n,
      fileSyncLevel,
      catalogFileSyncLevel: fileSyncLevel,
      segmentFileLength,
      recordHashes: true,
      controlChannel: CONTROL_CHANNEL,
      replicationChannel: `aeron:udp?endpoint=${ARCHIVE_ADDRESS}:0`,
      ...(checksum === undefined ? {} : { recordChecksum: checksum, replayChecksum: checksum }),
      ...(isRemote ? {} : { controlChannelEnabled: true }),
    };
  }

  #connect(): Client {
    const program = this.#clientHost.process('client');
    const aeron = Aeron.connectBlocking({
      platform: program.platform,
      useConductorAgentInvoker: true,
      errorHandler: (error) => this.story.tell(`client: ${error}`),
    });
    const { isRemote } = this.#scenario;
    const archive = AeronArchive.connectBlocking({
      aeron,
      controlRequestChannel: isRemote ? CONTROL_CHANNEL : 'aeron:ipc',
      controlResponseChannel: isRemote ? `aeron:udp?endpoint=${CLIENT_ADDRESS}:0` : 'aeron:ipc',
      messageTimeoutNs: 5 * SECOND_NS,
      errorHandler: (error) => this.#hear(String(error)),
      recordingSignalConsumer: ({ signal, correlationId }) => {
        if (signal === RecordingSignal.REPLICATE_END) {
          this.endedReplicationId = correlationId;
        }
      },
    });
    return { program, aeron, archive };
  }

  #hear(error: string): void {
    this.story.tell(`the archive reports: ${error.split('\n')[0]}`);
    this.told = error;
  }
}
