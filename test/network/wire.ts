import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, writeFileSync } from 'node:fs';
import { Child } from '../interop/child.ts';
import { type Place, until } from '../robustness/place.ts';

/** The Debian package of each program. */
const PACKAGES: Readonly<Record<string, string>> = {
  ip: 'iproute2',
  wirefilter: 'vde-wirefilter',
};
/** The packets that may wait while the emulator has no core. With the defaults, it drops parts of short bursts. */
const QUEUE_LENGTH: number = 4096;

export interface WireOptions {
  readonly delayMs: number;
  readonly lossPercent: number;
}

/** Totals of Ethernet frames. */
export interface Traffic {
  readonly sentBytes: number;
  readonly sentPackets: number;
  readonly deliveredPackets: number;
}

type DeviceCounters = Record<'rx' | 'tx', Record<'bytes' | 'packets' | 'dropped', number>>;

/**
 * Delays and drops frames between two network devices. It runs in user space, and so needs no kernel with netem.
 *
 *     entrance ─▶ wirefilter ─▶ exit
 */
export class Wire {
  readonly entrance: string;
  readonly exit: string;
  readonly #namespace: string;

  constructor(namespace: string, name: string) {
    this.#namespace = namespace;
    this.entrance = `${name}-in`;
    this.exit = `${name}-out`;
  }

  /** Why there can be no wire here; undefined when there can. */
  static get obstacle(): string | undefined {
    const missing = Object.keys(PACKAGES).filter((program) => spawnSync(program, ['-h']).error !== undefined);
    if (missing.length > 0) {
      const packages = missing.map((program) => PACKAGES[program]).join(' ');
      return `needs ${missing.join(', ')} on the PATH; on Debian, run \`apt-get install ${packages}\``;
    }
    return existsSync('/dev/net/tun') ? undefined : 'needs /dev/net/tun; run `modprobe tun`';
  }

  /** `place` ends the program. */
  async start(place: Place, { delayMs, lossPercent }: WireOptions): Promise<void> {
    for (const device of [this.entrance, this.exit]) {
      this.#ip('tuntap', 'add', device, 'mode', 'tap');
      this.#ip('link', 'set', device, 'txqueuelen', String(QUEUE_LENGTH), 'up');
    }
    // The first plug's name cannot have a colon, but can be a file with its URL. A vde_switch in its place would drop bursts.
    const plug = place.directory();
    writeFileSync(plug, `tap://${this.entrance}\n`);
    const options = ['-v', `${plug}:tap://${this.exit}`, '-d', `${delayMs}`, '-l', `${lossPercent}`];
    // A real network does not wait for the cores of its hosts.
    const command = ['nice', '-n', '-15', 'wirefilter', ...options];
    const child = new Child('wirefilter', 'ip', ['netns', 'exec', this.#namespace, ...command]);
    place.onClear(() => child.kill());
    await child.line(/starting/);
    await until('wirefilter has its devices', () =>
      [this.entrance, this.exit].every((device) => this.#ip('link', 'show', device).includes('state UP')),
    );
  }

  traffic(): Traffic {
    const { bytes, packets, dropped } = this.#counters(this.entrance).tx;
    return {
      // Linux does not count the bytes that a full queue drops, so those packets count with the mean length.
      sentBytes: bytes + (dropped * bytes) / Math.max(1, packets),
      sentPackets: packets + dropped,
      deliveredPackets: this.#counters(this.exit).rx.packets,
    };
  }

  #counters(device: string): DeviceCounters {
    return JSON.parse(this.#ip('-json', '-stats', 'link', 'show', device))[0].stats64;
  }

  #ip(...args: readonly string[]): string {
    return execFileSync('ip', ['-n', this.#namespace, ...args], { encoding: 'utf8' });
  }
}
