import { CountersDescriptor } from '../../../../src/agrona/internal.ts';
import type { SimulatedDisk, SimulatedHost } from '../../../../src/platform/simulated/mod.ts';
import { SystemCounterDescriptor as S } from '../../../../src/protocol/internal.ts';
import { SimulatedMediaDriver } from '../../../../src/simulation/simulated-media-driver.ts';
import { ADDRESS_IN_USE } from './destinations.ts';
import { FlowControlMonitor } from './flow-control-monitor.ts';
import { type HostScenario, REJECTION } from './scenario.ts';
import type { HostStage, Stage } from './stage.ts';

/** Counters that no fault of the network or of a client may increase. */
const NEVER_COUNTED = [S.RECEIVER_PROXY_FAILS, S.SENDER_PROXY_FAILS, S.CONDUCTOR_PROXY_FAILS, S.FREE_FAILS];
const UNKNOWN = /\[UNKNOWN_(SUBSCRIPTION|PUBLICATION|COUNTER)\]/;
const NO_SPACE = /\[STORAGE_SPACE\]/;
/** Matches errors that the driver reports deliberately, as opposed to unexpected ones. */
const KNOWN = /^\d+ times: \w+ \[[A-Z_]+\]/;

/** A host with its current driver, and the invariants of the driver. */
export class DriverStage implements HostStage {
  readonly scenario: HostScenario;
  readonly host: SimulatedHost;
  readonly #stage: Stage;
  readonly #emptyLength: number;
  /** Whether senders may exceed the window of a receiver on this host without an error. */
  readonly #mayBeOverrun: boolean;
  #driver: SimulatedMediaDriver | undefined;
  #monitor: FlowControlMonitor | undefined;
  /** Labels of the counters that a driver has without clients. */
  #ownCounters = new Set<string>();
  /** Number of bytes that a driver has mapped without clients. */
  #ownMappedLength = 0;
  #wasMemoryFull = false;

  constructor(stage: Stage, scenario: HostScenario, mayBeOverrun: boolean) {
    const { name, address, clockDriftPpm, clockOffsetMs } = scenario;
    this.scenario = scenario;
    this.#stage = stage;
    this.#mayBeOverrun = mayBeOverrun;
    this.host = stage.world.host(name, { addresses: [address], clockDriftPpm, clockOffsetMs });
    this.#emptyLength = this.#memory.usableLength;
  }

  get driver(): SimulatedMediaDriver {
    return this.#driver!;
  }

  get isServing(): boolean {
    return this.#driver?.isAlive === true && !this.#driver.isPaused;
  }

  launch(options: { dirDeleteOnStart?: boolean } = {}): void {
    this.#driver?.kill();
    const driver = SimulatedMediaDriver.launch(this.host, {
      ...this.scenario.driver,
      ...options,
      dirDeleteOnShutdown: true,
    });
    this.#driver?.close();
    this.#driver = driver;
    this.#monitor = new FlowControlMonitor(this.#stage, this.#driver);
    this.#ownCounters = new Set(this.#counters());
    this.#ownMappedLength = driver.counters.getCounterValue(S.BYTES_CURRENTLY_MAPPED);
    this.#stage.story.tell(`the driver of ${this.host.name} is running`);
  }

  /** Kills the driver at once, or in the middle of its code after this many more file or network operations. */
  kill(afterOperations: number | undefined): void {
    this.#checkErrors();
    if (afterOperations === undefined) {
      this.driver.kill();
    } else {
      this.driver.killAfter(afterOperations);
    }
  }

  /** Fills the shared memory, which contains the files of the driver. */
  fillMemory(): void {
    this.#wasMemoryFull = true;
    this.#memory.setCapacity(0);
  }

  freeMemory(): void {
    this.#memory.setCapacity(this.#emptyLength);
  }

  check(): void {
    if (this.isServing && !this.#stage.isDamaging) {
      this.#monitor!.check();
    }
  }

  /** Resources that a driver without clients should have released. */
  leftovers(): string[] {
    if (!this.isServing) {
      return [`${this.host.name}: no driver`];
    }
    const counters = this.#counters().filter((label) => !this.#ownCounters.has(label));
    const sockets = this.host.network.socketCount;
    return [
      ...this.driver.logFiles().map((name) => `file ${name}`),
      ...counters.map((label) => `counter ${label}`),
      ...(sockets === 0 ? [] : [`${sockets} sockets`]),
    ].map((what) => `${this.host.name}: ${what}`);
  }

  /** Closes the driver, and checks that it has released everything. */
  end(): void {
    this.#checkErrors();
    this.#checkSystemCounters();
    this.driver.close();
    this.#removeSavedErrors();
    const used = this.#emptyLength - this.#memory.usableLength;
    if (used !== 0) {
      this.#stage.fail(`${used} bytes of /dev/shm of ${this.host.name} are still in use after its driver was closed`);
    }
  }

  get #memory(): SimulatedDisk {
    return this.host.disk('/dev/shm');
  }

  tellCounters(): void {
    this.driver.counters.forEach((value, id, label) => {
      const isTelling = value !== 0n && id !== S.AERON_VERSION;
      if (isTelling) {
        this.#stage.story.tell(`${this.host.name} counter ${id} ${label}: ${value}`);
      }
    });
  }

  #checkErrors(): void {
    const errors = this.driver.errors().filter((error) => !this.#isToBeExpected(error));
    if (errors.length > 0) {
      this.#stage.fail(`the driver of ${this.host.name} logged errors: ${errors.join('; ')}`);
    }
  }

  /** Removes the errors that a driver has saved from the dead one that it replaced. */
  #removeSavedErrors(): void {
    const { files } = this.host.process('cleaner').platform;
    for (const name of files.list('/dev/shm')) {
      if (name.endsWith('-error.log')) {
        files.remove(`/dev/shm/${name}`);
      }
    }
  }

  #checkSystemCounters(): void {
    const { counters, host } = this.driver;
    const fromNetwork = this.#stage.isDamaging ? [] : [S.INVALID_PACKETS];
    const fromSenders = this.#mayBeOverrun || this.#stage.isDamaging ? [] : [S.FLOW_CONTROL_OVER_RUNS];
    for (const id of [...NEVER_COUNTED, ...fromNetwork, ...fromSenders]) {
      const value = counters.getCounterValue(id);
      if (value !== 0) {
        this.#stage.fail(
          `the driver of ${host.name} has the unexpected count '${counters.getCounterLabel(id)}': ${value}`,
        );
      }
    }
    const mapped = counters.getCounterValue(S.BYTES_CURRENTLY_MAPPED);
    if (mapped !== this.#ownMappedLength) {
      this.#stage.fail(`the driver of ${host.name} has ${mapped} bytes mapped, ${this.#ownMappedLength} at its start`);
    }
  }

  /**
   * Whether the faults of the scenario explain an error: rejected images, addresses that a dead process still has
   * bound, and commands of clients that do not know yet that they have timed out.
   */
  #isToBeExpected(error: string): boolean {
    const { excuses } = this.#stage;
    const mayClientsBeLost = excuses.hasEverHad(this.host.name, this.host.name);
    return (
      ADDRESS_IN_USE.test(error) ||
      error.includes(`errorMessage=${REJECTION}`) ||
      (this.#wasMemoryFull && NO_SPACE.test(error)) ||
      (this.#stage.isDamaging && KNOWN.test(error)) ||
      (mayClientsBeLost && UNKNOWN.test(error))
    );
  }

  #counters(): string[] {
    const { counters } = this.driver;
    const labels: string[] = [];
    counters.findAllocated((id) => {
      if (counters.getCounterState(id) === CountersDescriptor.RECORD_ALLOCATED) {
        labels.push(counters.getCounterLabel(id));
      }
      return false;
    });
    return labels;
  }
}
