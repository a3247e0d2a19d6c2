import assert from 'node:assert/strict';
import type { OperationParts } from '../../src/deployment/operation.ts';
import type { Instance, Runtime, TaskRun } from '../../src/deployment/runtime.ts';
import { OUTCOME } from '../../src/deployment/tasks/tasks.ts';

/** A member passes its probe well before it has the log, which takes longer than the steps between two restarts. */
const READY_MS = 1000;
const CAUGHT_UP_MS = 10_000;
export const STORE = { url: 's3://backups/shop', variables: {} };

export interface Program {
  readonly release?: string;
  /** Matches 'member-0 a' and the like, for instances that exit at once. */
  readonly broken?: RegExp;
  /** Likewise, for those that exit after eight seconds. */
  readonly unstable?: RegExp;
  /** Passes the trial, and fails at the switch. */
  readonly isRefused?: boolean;
  readonly losesData?: boolean;
}

/** What happens at a step. A command is killed, and a machine is cut off from the operator, after the step has taken effect. */
export const FAULTS = ['fails', 'loses its answer', 'kills the command', 'cuts off a machine'] as const;

export interface RunOptions {
  readonly answer?: boolean;
  readonly settings?: string;
  readonly fault?: { readonly at: number; readonly kind: (typeof FAULTS)[number] };
}

/** A model of machines and their cluster, in virtual time. test/package/deployment runs the same plans with real members. */
export class TestMachines {
  hosts: string[];
  /** The cluster's own list. */
  readonly listed = new Map<number, string>();
  readonly dead = new Set<string>();
  readonly disks: { data?: string; staged?: string; aside: string[] }[];
  readonly violations: string[] = [];
  /** Of the last run. */
  steps: string[] = [];
  output: string[] = [];
  active: string | undefined;
  /** Of the version that was installed last. */
  memberVariables = {};
  leader = 0;
  nowMs = 0;
  /** The time of the last entry that a restore finds. */
  pointMs = 0;
  hasBackup = false;
  isStoreDown = false;
  isStoreFull = false;
  /** Who has the restart lock. */
  holder: string | undefined;
  onStep: (name: string) => void = () => {};
  /** An outside client calls whenever the cluster serves, and the backup lags. Only the leader knows the last commit. */
  hasUnsavedCalls = false;
  /** The version with which the service answers no call. */
  hungVersion: string | undefined;
  readonly #programs = new Map<string, Program>();
  readonly #processes = new Map<string, { version: string; startMs: number | undefined }>();
  readonly #installed = new Set<string>();
  readonly #records = new Map<string, string>();
  #image: string | undefined;
  #isRestored = false;

  constructor(count: number) {
    this.hosts = [...'abcde'].slice(0, count);
    this.disks = this.hosts.map(() => ({ aside: [] }));
    for (const [id, host] of this.hosts.entries()) this.listed.set(id, host);
  }

  get instances(): Instance[] {
    const probe = { port: '1', path: '/' };
    const on = (process: string, hosts: string[]) =>
      hosts.map((machine) => ({ name: process, process, machine, ...(process !== 'worker' && { probe }) }));
    return [
      ...on('member', this.hosts).map((it, memberId) => ({ ...it, name: `member-${memberId}`, memberId })),
      ...on('gateway', this.hosts),
      ...on('worker', this.hosts),
      ...on('backup', this.hosts.slice(0, 2)),
    ];
  }

  get isServing(): boolean {
    return this.#upFor(CAUGHT_UP_MS).length > this.listed.size / 2;
  }

  /** The distinct programs of the matching instances on living machines, or 'down'. */
  running(pattern = /./): string[] {
    const keys = this.instances.filter((it) => !this.dead.has(it.machine!)).map(keyOf);
    const nameOf = (key: string) => (this.#ageOf(key) < 0 ? 'down' : this.#processes.get(key)!.version.split('-')[0]!);
    return [...new Set(keys.filter((key) => pattern.test(key)).map(nameOf))].sort();
  }

  /** Its supervisor starts it again, unless it was stopped. */
  crash(id: number): void {
    const process = this.#processes.get(`member-${id} ${this.hosts[id]}`);
    if (process?.startMs !== undefined) process.startMs = this.nowMs;
    this.nowMs += CAUGHT_UP_MS;
  }

  /** As if an earlier aeron-ts had begun the target. */
  forgetPermits(): void {
    for (const [host, record] of this.#records) this.#records.set(host, record.replace(',"needsPermits":true', ''));
  }

  stopMember(id: number): void {
    this.#processes.get(`member-${id} ${this.hosts[id]}`)!.startMs = undefined;
  }

  /** For one run, with this program in the working directory. */
  parts(name: string, program: Program, { answer, settings = 's', fault }: RunOptions = {}): OperationParts {
    const id = `${name}-${settings}`;
    const killed = new AbortController();
    const secrets = {
      member: { keys: {}, variables: {} },
      backup: { keys: {}, variables: {} },
    };
    this.#programs.set(id, program);
    this.steps = [];
    this.output = [];
    const sleep = async (ms: number) => {
      this.nowMs += ms;
    };
    const members = this.hosts.map((host) => `${host}:9000`);
    return {
      deployment: {
        name: 'shop',
        target: 'production',
        members,
        instances: this.instances,
        workers: ['worker'],
        timeoutMs: 60_000,
      },
      runtime: this.#runtime(killed, fault),
      source: { settings, secrets, store: STORE, build: async () => ({ id, archive: '', configuration: {}, secrets }) },
      operator: {
        name: 'test',
        clock: { nowMs: () => this.nowMs, sleep },
        signal: killed.signal,
        report: (text) => this.output.push(text),
        ask: async () => answer,
      },
    };
  }

  #runtime(killed: AbortController, fault: RunOptions['fault']): Runtime {
    const hosts = this.hosts.filter((host) => !this.dead.has(host));
    let cutOff: string | undefined;
    const step = async <Result>(name: string, machines: (string | undefined)[], act: () => Result) => {
      killed.signal.throwIfAborted();
      const kind = this.steps.push(name) - 1 === fault?.at ? fault.kind : undefined;
      this.nowMs += name.startsWith('state') ? 10 : 1000;
      if (kind === 'fails' || (cutOff && machines.includes(cutOff))) throw new Error(`planted in ${name}`);
      this.onStep(name);
      this.hasUnsavedCalls ||= this.isServing;
      const result = act();
      if (this.#upFor(0).length === 0) this.holder = undefined;
      this.#switchToImage();
      if (kind === 'kills the command') killed.abort(new Error('planted kill'));
      if (kind === 'cuts off a machine') cutOff = machines[0] ?? hosts[0];
      if (kind !== undefined) throw new Error(`planted in ${name}`);
      return result;
    };
    const on = <Result>(name: string, instance: Instance, act: (key: string) => Result) =>
      step(`${name} ${keyOf(instance)}`, [instance.machine], () => act(keyOf(instance)));
    const onEach = async (name: string, act: (host: string) => unknown) => {
      for (const host of hosts) await step(`${name} ${host}`, [host], () => act(host));
    };
    return {
      location: 'the model',
      lock: () =>
        step('lock', [], () => ({
          unreachable: new Map(this.hosts.filter((host) => this.dead.has(host)).map((host) => [host, 'timed out'])),
          architectures: ['x64'],
          versions: [...this.#programs.keys()].filter((id) =>
            hosts.every((host) => this.#installed.has(`${id} ${host}`)),
          ),
          records: hosts.flatMap((host) => this.#records.get(host) ?? []),
          obsolete: [],
        })),
      install: ({ id, secrets }) => {
        this.memberVariables = secrets['member']!.variables;
        return onEach('install', (host) => this.#installed.add(`${id} ${host}`));
      },
      state: (instance) => on('state', instance, (key) => this.#stateOf(instance, key)),
      start: (instance, version) => on('start', instance, (key) => this.#start(instance, key, version)),
      stop: async (instances) => {
        for (const instance of instances) {
          await on('stop', instance, (key) => Object.assign(this.#processes.get(key) ?? {}, { startMs: undefined }));
        }
      },
      logs: (instance) => on('logs', instance, (key) => `last words of ${key}`),
      readFile: (member) => on('read', member, (key) => Buffer.from(this.#programOf(key)!.release!)),
      run: (task) =>
        step(task.name, [task.member?.machine], () =>
          task.onLine(OUTCOME + JSON.stringify({ result: this.#answer(task) })),
        ),
      writeRecord: (record) => onEach('record', (host) => this.#records.set(host, record)),
      finish: (_, kept) =>
        onEach('finish', (host) => {
          for (const id of this.#programs.keys()) if (!kept.includes(id)) this.#installed.delete(`${id} ${host}`);
        }),
      async [Symbol.asyncDispose]() {},
    };
  }

  #programOf(key: string): Program | undefined {
    return this.#programs.get(this.#processes.get(key)?.version ?? '');
  }

  /** Negative unless it runs. */
  #ageOf(key: string): number {
    const { version, startMs } = this.#processes.get(key) ?? {};
    const { broken, unstable } = this.#programOf(key) ?? {};
    const host = key.split(' ')[1]!;
    if (startMs === undefined || broken?.test(key) || this.dead.has(host) || !this.#installed.has(`${version} ${host}`))
      return -1;
    return (this.nowMs - startMs) % (unstable?.test(key) ? 8000 : Infinity);
  }

  #upFor(ms: number): number[] {
    return [...this.listed].filter(([id, host]) => this.#ageOf(`member-${id} ${host}`) >= ms).map(([id]) => id);
  }

  get #answering(): number[] {
    const ids = this.#upFor(READY_MS);
    return ids.length > this.listed.size / 2 ? ids : [];
  }

  #stateOf({ memberId, machine, probe }: Instance, key: string) {
    const ageMs = this.#ageOf(key);
    const passes =
      memberId === undefined
        ? this.#answering.length > 0 && !(this.isStoreDown && key.startsWith('backup'))
        : this.#answering.includes(memberId) && this.listed.get(memberId) === machine;
    return {
      version: this.#processes.get(key)?.version,
      runId: ageMs < 0 ? undefined : `${this.nowMs - ageMs}`,
      isReady: probe ? ageMs >= READY_MS && passes : ageMs >= 0,
    };
  }

  #start({ memberId, machine }: Instance, key: string, version: string): void {
    assert(this.#installed.has(`${version} ${machine}`), `${version} is not on ${machine}`);
    const wasServing = this.isServing;
    this.#processes.set(key, { version, startMs: this.nowMs });
    if (wasServing && !this.isServing && this.hosts.length > 2) this.violations.push(`${key} broke the quorum`);
    if (memberId !== undefined) {
      this.disks[memberId]!.data ??= 'original';
      if (new Set(this.disks.flatMap(({ data }) => data ?? [])).size > 1)
        this.violations.push('mixed data has started');
    }
  }

  /** The program of all members, if they agree. */
  get #common(): Program | undefined {
    const programs = this.#answering.map((id) => this.#programOf(`member-${id} ${this.listed.get(id)}`)!);
    const isCommon =
      programs.length === this.listed.size && programs.every((it) => it.release === programs[0]!.release);
    return isCommon ? programs[0] : undefined;
  }

  #switchToImage(): void {
    const common = this.#common;
    if (common !== undefined && this.#isRestored) {
      [this.#image, this.#isRestored] = [common.release, false];
    } else if (common !== undefined && common.release !== this.#image && !common.isRefused && !common.losesData) {
      this.active = this.#image = common.release;
    }
  }

  #answer({ version, name, input: line, member }: TaskRun): unknown {
    const { input } = JSON.parse(line);
    const { release, isRefused, losesData } = this.#programs.get(version)!;
    const disk = this.disks[member?.memberId ?? 0]!;
    this.#switchToImage();
    const ofLeader = this.#programOf(`member-${this.leader} ${this.hosts[this.leader]}`)?.release;
    const isAsked = ![this.#image, this.active].includes(ofLeader);
    if (/status|review|deploy|Member/.test(name)) assert(this.#answering.length > 0, 'no member answers');
    if (/status|review|deploy/.test(name) && !release) this.violations.push('a plain service got a call of the kit');
    const disturbed = this.#upFor(0).filter((id) => name !== 'permit' || id === input);
    if (member !== undefined && disturbed.length > 0) this.violations.push(`${name} while members run`);
    switch (name) {
      case 'manifest':
        return { release, isKit: release !== undefined };
      case 'claim':
        if (this.#answering.length === 0) return { isHeld: false };
        if ((this.holder ?? input.holder) !== input.holder)
          return { isHeld: false, refusal: `locked by ${this.holder}` };
        this.holder = input.durationMs > 0 ? input.holder : undefined;
        return { isHeld: true };
      case 'permit':
        return undefined;
      case 'save':
        assert(!this.isStoreFull, 'the store is full');
        this.hasUnsavedCalls &&= input.id !== this.leader;
        return undefined;
      case 'survey':
        return this.#survey(input);
      case 'status': {
        assert.notEqual(this.running(/member/).join(), this.hungVersion, 'the service does not answer');
        const upgrade = isAsked ? { stage: this.#common ? 'stuck' : 'waiting', reason: 'no switch' } : undefined;
        return {
          service: 'shop',
          version: 1,
          active: { hash: this.active },
          runsOwn: this.active === release,
          upgrade,
        };
      }
      case 'review': {
        const loss = losesData && { paths: ['orders'], declaration: 'drops' };
        return { isChange: input.earlier === undefined ? isAsked : atob(input.earlier) !== release, loss };
      }
      case 'deploy':
        assert(!isRefused && (!losesData || input.includes('orders')), 'the migration has failed');
        this.active = release;
        return undefined;
      case 'removeMember':
        return this.listed.delete(input);
      case 'addMember':
        return this.listed.set(input, this.hosts[input]!).size;
      case 'stored':
        return this.hasBackup ? [{ cluster: 'c', id: 't' }] : [];
      case 'swap':
        if (this.hasUnsavedCalls) this.violations.push('the backup lacks acknowledged calls');
        disk.aside.push(disk.data!);
        [disk.data, disk.staged, this.#isRestored] = [disk.staged!, undefined, true];
        return undefined;
      default: {
        // The backup keeps growing, so members agree only on a position that they are given.
        const position = input.until?.position ?? this.nowMs;
        if (name === 'stage') disk.staged = `restored at ${position}`;
        return { timeline: 't', position, timeMs: this.pointMs };
      }
    }
  }

  #survey(required: number[]) {
    const answering = this.#answering;
    if (answering.length === 0) return { members: [], problem: 'no member answers' };
    const members = [...this.listed].map(([id, host]) => ({
      id,
      address: `${host}:9000`,
      answers: answering.includes(id),
    }));
    const late = members.find(
      ({ id, answers }) => (answers || required.includes(id)) && !this.#upFor(CAUGHT_UP_MS).includes(id),
    );
    return { members, leaderMemberId: this.leader, problem: late && `member ${late.id} is behind` };
  }
}

function keyOf({ name, machine }: Instance): string {
  return `${name} ${machine}`;
}
