import { spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../scripts/run.ts';
import { Child } from '../interop/child.ts';
import type { Place } from '../robustness/place.ts';
import { Wire, type WireOptions } from './wire.ts';

/** `ip netns exec` puts the files in <this>/<namespace> in the place of those in /etc. */
const NAMESPACE_FILES = '/etc/netns';
const BRIDGE = 'bridge';
const DETOUR = 'detour';
/** The hardware address of no machine. */
const NOBODY = '02:00:00:00:00:01';

function run(command: 'ip' | 'tc' | 'bridge', args: readonly string[]): void {
  const { status, stderr, error } = spawnSync(command, args, { encoding: 'utf8' });
  if (status !== 0) {
    throw new Error(`${command} ${args.join(' ')}: ${error?.message ?? stderr}`);
  }
}

const ip = (...args: readonly string[]) => run('ip', args);
const tc = (...args: readonly string[]) => run('tc', args);

/**
 * Machines on a network of their own, which are network namespaces of this one. Each has one address, and all look up
 * names in hosts files, which can change.
 *
 *     hub: bridge ──┬── eth0 of the machine at 10.77.0.1
 *                   └── eth0 of the machine at 10.77.0.2 ...
 */
export class Hosts {
  readonly #place: Place;
  readonly #hub = `aeron-${process.pid}`;
  readonly #addresses = new Map<string, string>();
  /** The name by which each machine knows itself, by its address. */
  readonly #ownNames = new Map<string, string>();
  readonly #ports = new Map<Host, string>();

  private constructor(place: Place) {
    this.#place = place;
    this.#addNamespace(this.#hub);
    ip('-n', this.#hub, 'link', 'add', BRIDGE, 'type', 'bridge');
    ip('-n', this.#hub, 'link', 'set', BRIDGE, 'up');
  }

  /** Why there can be no such machines here; undefined when there can. */
  static get obstacle(): string | undefined {
    if (process.platform !== 'linux' || process.getuid?.() !== 0) {
      return 'needs Linux, and root';
    }
    const probe = `aeron-probe-${process.pid}`;
    try {
      ip('netns', 'add', probe);
      ip('-n', probe, 'link', 'add', BRIDGE, 'type', 'bridge');
      ip('netns', 'exec', probe, 'true');
      return undefined;
    } catch (error) {
      return `needs network namespaces: ${(error as Error).message.trim()}`;
    } finally {
      spawnSync('ip', ['netns', 'del', probe]);
    }
  }

  static get natObstacle(): string | undefined {
    return spawnSync('nft', ['--version']).status === 0 ? undefined : 'needs nftables';
  }

  /** `place` removes them in the end. */
  static create(place: Place): Hosts {
    return new Hosts(place);
  }

  /**
   * Adds a machine, 10.77.0.`number` and fd77::`number`, whose programs have `environment`. A name stands for the machine that was
   * last added with it.
   */
  add(name: string, number: number, environment: NodeJS.ProcessEnv = {}): Host {
    const namespace = `${this.#hub}-${number}`;
    const port = `port${number}`;
    this.#addNamespace(namespace);
    ip('link', 'add', 'eth0', 'netns', namespace, 'type', 'veth', 'peer', 'name', port, 'netns', this.#hub);
    ip('-n', this.#hub, 'link', 'set', port, 'master', BRIDGE, 'up');
    ip('-n', namespace, 'addr', 'add', `10.77.0.${number}/24`, 'dev', 'eth0');
    ip('-n', namespace, 'addr', 'add', `fd77::${number}/64`, 'dev', 'eth0', 'nodad');
    ip('-n', namespace, 'link', 'set', 'lo', 'up');
    ip('-n', namespace, 'link', 'set', 'eth0', 'up');
    const address = `10.77.0.${number}`;
    this.#ownNames.set(address, name);
    this.publishNames();
    const host = new Host(this.#place, name, address, namespace, environment);
    this.#ports.set(host, port);
    return host;
  }

  /**
   * Adds a machine with a private address, behind a router at 10.77.0.`number`. The router gives each flow a random port, and
   * forwards only datagrams to `port` and their replies.
   */
  addBehindNat(name: string, number: number, port: number): Host {
    this.add(`${name}-router`, number);
    const router = `${this.#hub}-${number}`;
    const inside = `${router}-inside`;
    this.#addNamespace(inside);
    ip('link', 'add', 'lan', 'netns', inside, 'type', 'veth', 'peer', 'name', 'lan', 'netns', router);
    for (const [i, namespace] of [router, inside].entries()) {
      ip('-n', namespace, 'addr', 'add', `172.17.0.${i + 1}/24`, 'dev', 'lan');
      ip('-n', namespace, 'link', 'set', 'lan', 'up');
    }
    ip('-n', inside, 'link', 'set', 'lo', 'up');
    ip('-n', inside, 'route', 'add', 'default', 'via', '172.17.0.1');
    ip('netns', 'exec', router, 'sysctl', '-qw', 'net.ipv4.ip_forward=1');
    const rules = [
      'add table ip router',
      'add chain ip router translate { type nat hook postrouting priority 100; }',
      'add rule ip router translate oifname eth0 masquerade fully-random',
      'add chain ip router pass { type filter hook forward priority 0; policy drop; }',
      `add rule ip router pass iifname lan udp dport ${port} accept`,
      'add rule ip router pass ct state established accept',
    ];
    ip('netns', 'exec', router, 'nft', rules.join('; '));
    return new Host(this.#place, name, '172.17.0.2', inside);
  }

  /** Gives a machine another name. As with a pod, the others resolve the old names until `publishNames`. */
  rename(host: Host, name: string): void {
    this.#ownNames.set(host.address, name);
    this.#writeNames();
  }

  publishNames(): void {
    for (const [address, name] of this.#ownNames) {
      this.#addresses.set(name, address);
    }
    this.#writeNames();
  }

  /**
   * Starts a program that gets what machines send while they have a detour. It makes a network device, whose name is its first argument, prints
   * READY, reads frames from the device, and writes them back.
   */
  async startDetour(module: string, ...args: readonly string[]): Promise<Child> {
    const program = new Host(this.#place, 'the hub', '', this.#hub).node(module, [DETOUR, ...args]);
    await program.line(/^READY/);
    this.#addReturn(DETOUR);
    return program;
  }

  /** Sends all that a machine sends through a wire of its own. Call it after all machines were added. */
  async addWire(host: Host, options: WireOptions): Promise<Wire> {
    const port = this.#ports.get(host)!;
    const wire = new Wire(this.#hub, port);
    await wire.start(this.#place, options);
    this.#addReturn(wire.exit);
    this.#redirect(host, wire.entrance);
    // The bridge cannot learn where the machine is, and ARP would add a round trip, or a second if it is lost.
    const mac = `02:00:00:00:01:${Number(host.address.split('.').at(-1)).toString(16).padStart(2, '0')}`;
    ip('-n', host.namespace, 'link', 'set', 'eth0', 'address', mac);
    run('bridge', ['-n', this.#hub, 'fdb', 'replace', mac, 'dev', port, 'master', 'static']);
    for (const { namespace } of this.#ports.keys()) {
      ip('-n', namespace, 'neigh', 'replace', host.address, 'lladdr', mac, 'dev', 'eth0', 'nud', 'permanent');
    }
    return wire;
  }

  /** Limits all that a machine receives. Up to `queueLength` bytes wait. */
  shape(host: Host, bytesPerSecond: number, queueLength: number): void {
    const limits = ['rate', `${bytesPerSecond}bps`, 'burst', '3100', 'limit', `${queueLength}`];
    tc('-n', this.#hub, 'qdisc', 'add', 'dev', this.#ports.get(host)!, 'root', 'tbf', ...limits);
  }

  /** Like `shape`, but nothing waits, and a burst of `burstLength` bytes passes. */
  police(host: Host, bytesPerSecond: number, burstLength: number): void {
    const rules = [
      'add table ip policer',
      'add chain ip policer police { type filter hook input priority 0; }',
      // The bucket of nftables holds a second more than that.
      `add rule ip policer police limit rate over ${bytesPerSecond} bytes/second burst ${burstLength} bytes drop`,
    ];
    ip('netns', 'exec', host.namespace, 'nft', rules.join('; '));
  }

  /** Adds the device on which redirected frames return to the bridge. */
  #addReturn(device: string): void {
    ip('-n', this.#hub, 'link', 'set', device, 'master', BRIDGE);
    // What comes back would come here again, and go round forever.
    const off = ['learning', 'flood', 'mcast_flood', 'bcast_flood'].flatMap((option) => [option, 'off']);
    ip('-n', this.#hub, 'link', 'set', device, 'type', 'bridge_slave', ...off);
    ip('-n', this.#hub, 'link', 'set', device, 'up');
  }

  /** Lets all that a machine sends take the detour. */
  detour(host: Host): void {
    this.#redirect(host, DETOUR);
  }

  #redirect(host: Host, device: string): void {
    const port = this.#ports.get(host)!;
    tc('-n', this.#hub, 'qdisc', 'add', 'dev', port, 'ingress');
    const all = ['protocol', 'all', 'u32', 'match', 'u32', '0', '0'];
    const redirect = ['action', 'mirred', 'egress', 'redirect', 'dev', device];
    tc('-n', this.#hub, 'filter', 'add', 'dev', port, 'ingress', ...all, ...redirect);
  }

  /** Ends `detour`. */
  endDetour(host: Host): void {
    tc('-n', this.#hub, 'qdisc', 'del', 'dev', this.#ports.get(host)!, 'ingress');
  }

  #addNamespace(namespace: string): void {
    const files = join(NAMESPACE_FILES, namespace);
    this.#place.undoWhateverHappens(() => {
      spawnSync('ip', ['netns', 'del', namespace]);
      rmSync(files, { recursive: true, force: true });
      spawnSync('rmdir', [NAMESPACE_FILES], { stdio: 'ignore' });
    });
    ip('netns', 'add', namespace);
    mkdirSync(files, { recursive: true });
    // No name server answers here. Unknown names are known to be so at once.
    writeFileSync(join(files, 'resolv.conf'), 'nameserver 127.0.0.1\n');
  }

  /** Writes into the file that the machines have, instead of replacing it by another one. */
  #writeNames(): void {
    for (const [own, ownName] of this.#ownNames) {
      const names = [...new Map(this.#addresses).set(ownName, own)]
        .map(([name, address]) => `${address} ${name}\n`)
        .join('');
      writeFileSync(
        join(NAMESPACE_FILES, `${this.#hub}-${own.split('.').at(-1)}`, 'hosts'),
        `127.0.0.1 localhost\n${names}`,
      );
    }
  }
}

/** One of the machines. */
export class Host {
  readonly name: string;
  readonly address: string;
  readonly ipv6Address: string;
  readonly #place: Place;
  readonly #namespace: string;
  readonly #environment: NodeJS.ProcessEnv;

  constructor(place: Place, name: string, address: string, namespace: string, environment: NodeJS.ProcessEnv = {}) {
    this.#place = place;
    this.name = name;
    this.address = address;
    this.ipv6Address = `fd77::${address.split('.').at(-1)}`;
    this.#namespace = namespace;
    this.#environment = environment;
  }

  get namespace(): string {
    return this.#namespace;
  }

  /** Starts a built module on the machine. */
  node(module: string, args: readonly string[], environment: NodeJS.ProcessEnv = {}): Child {
    const command = ['netns', 'exec', this.#namespace, process.execPath, join(ROOT, 'build', module), ...args];
    const child = new Child(`${module} on ${this.name}`, 'ip', command, { ...this.#environment, ...environment });
    this.#place.onClear(() => (child.ended ? undefined : child.kill('SIGKILL')));
    return child;
  }

  /** Takes the machine off the network. What is sent to its address reaches nothing. */
  disconnect(): void {
    ip('-n', this.#namespace, 'link', 'del', 'eth0');
  }

  /** Chooses the congestion control of new TCP connections to a machine, such as 'cubic'. */
  setCongestionControl(to: Host, algorithm: string): void {
    ip('-n', this.#namespace, 'route', 'replace', to.address, 'dev', 'eth0', 'congctl', algorithm);
  }

  /** Sets the length of the longest packet that the machine sends. */
  setMtu(mtu: number): void {
    ip('-n', this.#namespace, 'link', 'set', 'eth0', 'mtu', String(mtu));
  }

  /** From now on, the machine drops IP fragments, because it has no memory for them. */
  dropFragments(): void {
    const limits = ['low', 'high'].map((limit) => `net.ipv4.ipfrag_${limit}_thresh=0`);
    ip('netns', 'exec', this.#namespace, 'sysctl', '-qw', ...limits);
  }

  /** What this machine sends to `address` takes the way over `router`, which passes on packets of at most `mtu` bytes. */
  routeOver(router: Host, address: string, mtu: number): void {
    const isIpv6 = address.includes(':');
    const [routerAddress, forwarding] = isIpv6
      ? [router.ipv6Address, 'ipv6.conf.all.forwarding=1']
      : [router.address, 'ipv4.ip_forward=1'];
    const withoutShortcuts = 'net.ipv4.conf.all.send_redirects=0';
    ip('netns', 'exec', router.#namespace, 'sysctl', '-qw', `net.${forwarding}`, withoutShortcuts);
    ip('-n', router.#namespace, 'route', 'replace', address, 'dev', 'eth0', 'mtu', 'lock', String(mtu));
    ip('-n', this.#namespace, 'route', 'replace', address, 'via', routerAddress);
  }

  /** What this machine sends to another one reaches nobody, and it does not learn about it. The way back is not cut. */
  cut(to: Host): void {
    ip('-n', this.#namespace, 'neigh', 'replace', to.address, 'lladdr', NOBODY, 'dev', 'eth0', 'nud', 'permanent');
  }

  /** Ends `cut`. */
  mend(to: Host): void {
    ip('-n', this.#namespace, 'neigh', 'del', to.address, 'dev', 'eth0');
  }
}
