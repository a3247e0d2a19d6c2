import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { extraCertificates } from '../../scripts/extra-certificates.ts';
import { ROOT } from '../../scripts/run.ts';
import { Child } from '../interop/child.ts';
import { ownPorts } from '../ports.ts';
import { PACKAGE } from './packed-project.ts';

const INSTALL_MS = 600_000;

/** A project from `aeron new --template clustered-service`, used as its README describes. */
export class PositionKeeper {
  readonly members: readonly string[] = [0, 10, 20].map((offset) => `localhost:${ownPorts() + offset}`);
  readonly folder: string;
  readonly #parent: string;
  readonly #children: Child[] = [];
  readonly #memoryBefore = this.#sharedMemory();

  /** @param parent a project that has the package in its node_modules */
  constructor(parent: string) {
    this.#parent = parent;
    this.folder = join(parent, 'keeper');
  }

  /** Stands in for `npm install` where tests must not use the network. */
  linkCommands(): void {
    const bin = join(this.#parent, 'node_modules', '.bin');
    mkdirSync(bin);
    symlinkSync(join('..', PACKAGE.name, PACKAGE.bin.aeron), join(bin, 'aeron'));
    symlinkSync(join(ROOT, 'node_modules/.bin/tsc'), join(bin, 'tsc'));
  }

  create(): Promise<string> {
    return this.run('aeron new keeper --template clustered-service', this.#parent);
  }

  start(command: string, folder = this.folder): Child {
    const environment = {
      ...(command.includes('npm install') && extraCertificates()),
      MEMBERS: this.members.join(),
      // Otherwise Node.js runs no tests in a process of a test.
      NODE_TEST_CONTEXT: undefined,
      PATH: [join(this.#parent, 'node_modules', '.bin'), process.env['PATH']].join(delimiter),
    };
    const script = command.includes('\n') ? command : `exec ${command}`;
    const child = new Child(command, 'sh', ['-ec', script], environment, folder);
    this.#children.push(child);
    return child;
  }

  /** Returns the output of a command that must succeed. */
  async run(command: string, folder = this.folder): Promise<string> {
    const child = this.start(command, folder);
    assert.equal(await child.exit(INSTALL_MS), 0, child.output);
    return child.output;
  }

  async startMembers(flag = ''): Promise<Child> {
    const members = this.start(`npm start -- ${flag}`);
    await members.nthLine(/has started/, 2);
    return members;
  }

  /** Kills the leader while the client trades, checks that each trade counts once, and returns the member's id. */
  async killLeader(members: Child, flag = ''): Promise<string> {
    const client = this.start(`npm run client -- 600 ${flag}`);
    const leader = /\d/.exec(await client.line(/^member \d leads/))![0];
    const started = await members.line(new RegExp(`^member ${leader} has started`));
    process.kill(Number(started.split(' ').at(-1)), 'SIGKILL');
    await client.nthLine(/^member \d leads/, 1);
    await this.stop(client, 'Ctrl-C');
    assert.match(client.output, /^(\d+) trades of 1, and the position has grown by \1 to/m);
    return leader;
  }

  /** Waits until all processes of a command have ended, as they share its output. A terminal signals each of them. */
  async stop(command: Child, how: 'Ctrl-C' | 'SIGTERM'): Promise<void> {
    for (const pid of how === 'Ctrl-C' ? familyOf(command.pid).reverse() : [command.pid]) {
      try {
        process.kill(pid, how === 'Ctrl-C' ? 'SIGINT' : how);
      } catch (error) {
        assert.equal((error as NodeJS.ErrnoException).code, 'ESRCH');
      }
    }
    await command.exit();
  }

  /** The directories that the members have in shared memory. */
  get memory(): string[] {
    return this.#sharedMemory().filter((name) => !this.#memoryBefore.includes(name));
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#children.filter(({ ended }) => !ended).map((child) => this.stop(child, 'Ctrl-C')));
  }

  #sharedMemory(): string[] {
    const own = new RegExp(
      `^aeron-.*-java-\\d-|-member-\\d-(${this.members.map((member) => member.split(':')[1]).join('|')})$`,
    );
    return existsSync('/dev/shm') ? readdirSync('/dev/shm').filter((name) => own.test(name)) : [];
  }
}

/** A process and its descendants. */
function familyOf(root: number): number[] {
  const rows = execFileSync('ps', ['-A', '-o', 'pid=', '-o', 'ppid='], { encoding: 'utf8' }).split('\n');
  const pairs = rows.map((row) => row.trim().split(/\s+/).map(Number));
  const from = (pid: number): number[] => [
    pid,
    ...pairs.flatMap(([child, parent]) => (parent === pid ? from(child!) : [])),
  ];
  return from(root);
}

/** Runs the tests of the project, a failover and a restart, and stops the members in both ways. */
export async function followReadme(keeper: PositionKeeper): Promise<void> {
  assert.match(await keeper.run('npm test'), /\bpass 5$/m);
  const members = await keeper.startMembers();
  const restarted = keeper.start(`npm run member ${await keeper.killLeader(members)}`);
  await restarted.line(/has started/);
  assert.equal(keeper.memory.length, existsSync('/dev/shm') ? 3 : 0);
  await keeper.stop(restarted, 'Ctrl-C');
  await keeper.stop(members, 'SIGTERM');
  assert.deepEqual(keeper.memory, []);
}
