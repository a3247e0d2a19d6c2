import assert from 'node:assert/strict';
import { setImmediate } from 'node:timers/promises';
import { type Procedure, rethrowingErrorHandler, SECOND_NS } from '../../../src/agrona/internal.ts';
import { Aeron, Wait } from '../../../src/client/internal.ts';
import { createAdminContext } from '../../../src/cluster/admin/mod.ts';
import { complete } from '../../../src/launch/internal.ts';
import { readState, type SavedState, writeMember } from '../../../src/operations/backup/mod.ts';
import {
  type BackupEvents,
  BackupStore,
  download,
  findRestorePoint,
  Uploader,
} from '../../../src/operations/continuous/mod.ts';
import { isPast, type RestoreWish } from '../../../src/operations/continuous/restore-point.ts';
import type { UploadJob } from '../../../src/operations/continuous/upload-job.ts';
import type { UploadKey } from '../../../src/operations/store/mod.ts';
import { SimulatedMediaDriver } from '../../../src/simulation/mod.ts';
import { PurgingMembers } from '../../cluster/consensus/purging-members.ts';
import { MemoryStore, testKeys } from '../store/memory-store.ts';

export const KEYS = await testKeys();
/** Matches the names of the manifests of snapshots. */
export const SNAPSHOT = /^index\/\w+\/\w+\/\d/;

/** Simulated members with backups to a store in memory. Virtual time stands still while zlib and age work. */
export class BackedUpMembers extends PurgingMembers {
  objects = new MemoryStore();
  readonly warnings: string[] = [];
  /** An upload waits for the result, in virtual time. */
  delay: (name: string, uploader: Uploader) => Promise<void> | undefined = () => undefined;
  readonly #events: BackupEvents = { note() {}, progress() {}, warn: (message) => this.warnings.push(message) };
  #busyCount = 0;
  #hostCount = 0;

  constructor() {
    // The tests cover minutes of mostly idle time.
    super({}, SECOND_NS / 50);
  }

  static async start(): Promise<BackedUpMembers> {
    const three = new BackedUpMembers();
    await three.begin();
    await three.write();
    return three;
  }

  override async until(condition: () => boolean, what: string = String(condition)): Promise<void> {
    assert(await this.#run(condition, 90 * SECOND_NS), `${what}; ${this.warnings.join('\n')}`);
  }

  override async settle(durationNs: number = SECOND_NS): Promise<void> {
    await this.#run(() => false, durationNs);
  }

  async finish<T>(promise: Promise<T>): Promise<T> {
    let isDone = false;
    void Promise.allSettled([promise]).then(() => (isDone = true));
    await this.until(() => isDone);
    return promise;
  }

  /** Starts a machine for a backup, which knows only member 0. */
  async machine(options: Partial<UploadJob> = {}, key: UploadKey = KEYS.upload) {
    const address = `10.0.0.${50 + this.#hostCount++}`;
    const { host } = SimulatedMediaDriver.launch(this.world.host(address, { addresses: [address] }));
    const { platform } = host.process('backup');
    const aeron = await this.finish(
      Aeron.connect({ platform, errorHandler() {}, subscriberErrorHandler: rethrowingErrorHandler }),
    );
    const store = new BackupStore(this.objects, key);
    const put = store.put.bind(store);
    store.put = async (name, ...rest) => {
      await this.delay(name, uploader);
      this.#busyCount++;
      await put(name, ...rest).finally(() => this.#busyCount--);
    };
    const stop = new AbortController();
    const { signal } = stop;
    const retention = { count: Infinity, ageMs: Infinity };
    const uploader: Uploader = new Uploader({
      platform,
      store,
      retention,
      releases: () => new Map(),
      events: this.#events,
      signal,
      ...options,
    });
    const run = <T>(procedure: Procedure<T>): Promise<T> => complete(procedure, new Wait(platform, undefined));
    return { uploader, stop, connection: { aeron, run, context: createAdminContext(platform, ['10.0.0.1:9003']) } };
  }

  /** Takes a single backup from a new machine, and returns its end. */
  async once(options: Partial<UploadJob> = {}): Promise<number> {
    const { uploader, connection } = await this.machine(options);
    return (await this.finish(uploader.once(connection))).end.to;
  }

  async follow(options: Partial<UploadJob> = {}): Promise<{ uploader: Uploader; stop(): Promise<void> }> {
    const { uploader, connection, stop } = await this.machine(options);
    const running = uploader.follow(connection);
    await this.until(() => uploader.isUpToDate);
    return {
      uploader,
      stop: () => {
        stop.abort();
        return this.finish(running);
      },
    };
  }

  get commitPosition(): number {
    return this.cluster.leader!.commitPosition!;
  }

  names(pattern: RegExp): string[] {
    return [...this.objects.objects.keys()].filter((name) => pattern.test(name)).sort();
  }

  /** Downloads and verifies a point. */
  async read(wish: RestoreWish = {}): Promise<SavedState> {
    const address = `10.0.0.${150 + this.#hostCount++}`;
    const { platform } = this.world.host(address, { addresses: [address] }).process('restore');
    const store = new BackupStore(this.objects, KEYS.restore);
    const point = await findRestorePoint(store, wish);
    await download({ platform, store, point, withLaterLog: false, events: this.#events }, '/backup');
    return readState(platform, '/backup', (to, timeMs) => !isPast({ from: to, to, timeMs }, point.until));
  }

  async restorable(wish: RestoreWish = {}): Promise<number> {
    return (await this.read(wish)).log.position;
  }

  /** Destroys the members, and restores each from the store by itself. */
  async restoreAll(wish: RestoreWish = {}, wishOfLast: RestoreWish = wish): Promise<void> {
    for (const member of this.cluster.members) {
      member.kill();
      member.wipe();
    }
    await this.settle(5 * SECOND_NS);
    for (const member of this.cluster.members) {
      writeMember(member.host.process('restore').platform, await this.read(member.id === 2 ? wishOfLast : wish), '/.');
      this.restart(member);
    }
    await this.until(() => this.cluster.leader !== undefined);
    await this.connect();
  }

  async #run(condition: () => boolean, withinNs: number): Promise<boolean> {
    const endNs = this.world.now + withinNs;
    while (!condition() && this.world.now < endNs) {
      await this.world.settleUntil(
        () => this.#busyCount > 0 || condition(),
        Math.min(SECOND_NS / 20, endNs - this.world.now),
      );
      do {
        await setImmediate();
      } while (this.#busyCount > 0);
    }
    return condition();
  }
}

/** The flags that a refusal suggests. */
export function adviceIn({ message }: Error): RestoreWish[] {
  return Array.from(message.matchAll(/--timeline (\w{16})(?: --until (\d+))?/g), ([, timeline, position]) => ({
    timeline,
    until: position === undefined ? undefined : { position: Number(position) },
  }));
}
