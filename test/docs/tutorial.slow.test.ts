import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';
import { startInContainer, WITHOUT_CONTAINERS } from '../container.ts';
import { Child } from '../interop/child.ts';
import { MEMORY_DIRECTORY } from '../memory-directory.ts';
import { ownPorts } from '../ports.ts';
import { type ConsoleBlock, consoleBlocks, patternOf } from '../samples/console-blocks.ts';

const tutorial = readFileSync(join(ROOT, 'docs/aeron/auction-sample.md'), 'utf8');
const blocks = consoleBlocks(tutorial);
const LIVENESS_MS = 10_500;
const LONG_MS = 120_000;

/** Walks through docs/aeron/auction-sample.md as its reader does. */
class Walk {
  readonly directory = mkdtempSync(join(tmpdir(), 'aeron-walk-'));
  readonly #memory = mkdtempSync(join(MEMORY_DIRECTORY, 'aeron-walk-'));
  readonly #portBase = String(ownPorts());
  readonly #children = new Map<string, Child>();
  leader = -1;
  newLeader = -1;

  /** Starts what the line says. What `npx` does is left out. */
  start(label: string, command: string): Child {
    const words = command
      .replace('<leader>', String(this.leader))
      .replace('<new leader>', String(this.newLeader))
      .split(' ');
    const program = words.find((word) => word.startsWith('samples/') || word === 'aeron')!;
    const rest = words.slice(words.indexOf(program) + 1);
    const [file, ...options] = program === 'aeron' ? [`build/${AERON_MAIN}`] : [program, '--port-base', this.#portBase];
    const environment = {
      AERON_DIR: join(this.#memory, 'aeron'),
      // The walk is told with the default of ten seconds.
      AERON_CLUSTER_LEADER_HEARTBEAT_TIMEOUT: '5s',
    };
    const args = [join(ROOT, file!), ...options, ...rest];
    const child = new Child(command, process.execPath, args, environment, this.directory);
    this.#children.set(label === '' ? command : label, child);
    return child;
  }

  child(label: string): Child {
    return this.#children.get(label)!;
  }

  /** Runs a command to its end. */
  async run(command: string): Promise<Child> {
    const child = this.start('', command);
    const exitCode = await child.exit(LONG_MS);
    assert.equal(exitCode, 0, `'${command}' ended with ${exitCode}:\n${child.output}`);
    return child;
  }

  async remove(): Promise<void> {
    const children = [...this.#children.values()].filter(({ ended }) => !ended);
    await Promise.allSettled(children.map((child) => child.kill('SIGTERM')));
    for (const path of [this.directory, this.#memory]) {
      rmSync(path, { recursive: true, force: true, maxRetries: 10, retryDelay: 20 });
    }
  }
}

async function expectSuccess(child: Child): Promise<void> {
  assert.equal(await child.exit(LONG_MS), 0, child.output);
}

async function expectLines(child: Child, { output }: ConsoleBlock): Promise<void> {
  for (const line of output) {
    await child.line(patternOf(line), LONG_MS);
  }
}

describe('docs/aeron/auction-sample.md', () => {
  const walk = new Walk();
  after(() => walk.remove());

  it('has the same code as the samples', () => {
    const folder = join(ROOT, 'samples', 'basic-auction');
    const plain = (text: string) => text.replaceAll(/\s+/g, ' ').trim();
    const files = readdirSync(folder).filter((name) => name.endsWith('.ts'));
    const code = files.map((name) => plain(readFileSync(join(folder, name), 'utf8'))).join(' ');
    const quotes = [...tutorial.matchAll(/^```ts\n([\s\S]*?)^```$/gm)].map(([, quote]) => plain(quote!));
    assert.ok(quotes.length >= 3);
    assert.deepEqual(
      quotes.filter((quote) => !code.includes(quote)),
      [],
    );
  });

  it('has commands with the output that it shows', async () => {
    let killedAt = 0;
    for (const block of blocks) {
      const { label, command } = block;
      const running = /^of (\w+)$/.exec(label)?.[1];
      if (running !== undefined) {
        await expectLines(walk.child(running), block);
        walk.newLeader = Number(/NewLeader\(\d+, \d+, (\d)\)/.exec(walk.child('client').output)![1]);
      } else if (label === 'again') {
        await new Promise((resolve) => setTimeout(resolve, Math.max(0, killedAt + LIVENESS_MS - Date.now())));
        await expectLines(walk.start(label, command!), block);
      } else if (label !== '') {
        await expectLines(walk.start(label, command!), block);
      } else if (command!.startsWith('kill')) {
        await walk.child('client').line(/^SessionMessage\(\d+, 2,/, LONG_MS);
        const { output } = await walk.run(/\$\((.*)\)/.exec(command!)![1]!);
        process.kill(Number(output.trim()), 'SIGKILL');
        killedAt = Date.now();
      } else {
        if (command!.endsWith('shutdown')) {
          // The customer still bids, and the cluster has to hear all of it.
          await expectSuccess(walk.child('client'));
        }
        const child = await walk.run(command!);
        await expectLines(child, block);
        walk.leader = Number(/leaderMemberId=(\d)/.exec(child.output)?.[1] ?? walk.leader);
      }
    }
    await expectSuccess(walk.child('cluster'));
    await expectSuccess(walk.child('again'));
  });
});

describe('the tutorial that runs by itself', () => {
  const program = join(ROOT, 'build', 'scripts', 'tutorial.js');
  const tell = (environment: NodeJS.ProcessEnv = {}) => new Child('tutorial', process.execPath, [program], environment);

  /** Neither files nor, where that can be seen, processes. */
  function leavesNothing({ pid }: Child): void {
    const own = `aeron-tutorial-${pid}-`;
    for (const folder of [tmpdir(), '/dev/shm'].filter((path) => existsSync(path))) {
      const left = readdirSync(folder).filter((name) => name.startsWith(own));
      assert.deepEqual(left, [], folder);
    }
    const running = existsSync('/proc') ? readdirSync('/proc').filter((name) => /^\d+$/.test(name)) : [];
    const left = running.filter((id) => environmentOf(id).includes(own));
    assert.deepEqual(left, [], 'these processes still run');
  }

  it('prints each step, exits with 0, and leaves no files or processes', async () => {
    const child = tell();
    assert.equal(await child.exit(280_000), 0, child.output);
    assert.match(child.output, /All three agree\.\n?$/);
    leavesNothing(child);
  });

  it('passes in a container with 64 MB of /dev/shm, with one warning', { skip: WITHOUT_CONTAINERS }, async () => {
    const child = startInContainer('size=64m', [program]);
    assert.equal(await child.exit(280_000), 0, child.output);
    assert.match(child.output, /All three agree\.\n?$/);
    assert.equal(child.output.match(/--shm-size/g)?.length, 1, child.output);
    leavesNothing(child);
  });

  it('exits with 1 when a step fails, and leaves no files or processes either', async () => {
    const child = tell({ AERON_CLUSTER_MAX_SESSIONS: '1' });
    assert.equal(await child.exit(140_000), 1, child.output);
    assert.match(child.output, /concurrent session limit/);
    assert.doesNotMatch(child.output, /All three agree/);
    leavesNothing(child);
  });
});

/** '' when the process has ended meanwhile, or is somebody else's. */
function environmentOf(processId: string): string {
  try {
    return readFileSync(`/proc/${processId}/environ`, 'utf8');
  } catch {
    return '';
  }
}
