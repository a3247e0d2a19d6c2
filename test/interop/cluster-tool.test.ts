import assert from 'node:assert/strict';
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, describe, it } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { AERON_VERSIONS, type AeronVersion, skipBefore } from '../../scripts/java.ts';
import { ROOT } from '../../scripts/run.ts';
import { freePort } from '../ports.ts';
import type { Child } from './child.ts';
import { JavaCluster, type JavaMember, javaClusterClient } from './java-cluster.ts';
import { type Options, Stage } from './stage.ts';

const AUCTION = 'io.aeron.samples.cluster.tutorial.BasicAuctionClusteredService';

/** The directories of a member. */
type Place = Pick<JavaMember, 'clusterDirectory' | 'aeronDirectory'>;

interface Result {
  readonly exitCode: number;
  readonly output: string;
}

/** Ours has the output and exit codes of later releases than 1.47. */
const SAME_OUTPUT = { timeout: 300_000, skip: skipBefore('1.51') };

/** Upstream's current tool and ours. */
class Tools {
  readonly #stage: Stage;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  async ours(words: readonly string[], properties: Options = {}): Promise<Result> {
    const definitions = Object.entries(properties).map(([name, value]) => `-D${name}=${value}`);
    const { exitCode, output } = await resultOf(this.#stage.aeron(['cluster-tool', ...definitions, ...words]));
    // The usage ends with the commands that upstream does not have.
    return { exitCode, output: output.replace(/ +standby-snapshot: .*\n +purge: .*\n +transfer-leadership: .*\n/, '') };
  }

  async theirs(words: readonly string[], properties: Options = {}): Promise<Result> {
    return resultOf(this.#stage.java('io.aeron.cluster.ClusterTool', words, properties));
  }

  /**
   * Runs both tools, and checks that their output is the same except for times. A member may work between the two looks: if ours
   * prints something else after upstream's than before it, both look again.
   */
  async both(words: readonly string[], properties: Options = {}): Promise<Result> {
    for (let before = await this.ours(words, properties); ;) {
      const theirs = withoutTimes(await this.theirs(words, properties));
      const after = isDeepStrictEqual(withoutTimes(before), theirs) ? before : await this.ours(words, properties);
      if (isDeepStrictEqual(withoutTimes(before), withoutTimes(after))) {
        assert.deepEqual(withoutTimes(before), theirs);
        return before;
      }
      before = after;
    }
  }
}

async function resultOf(child: Child): Promise<Result> {
  const exitCode = await child.exit();
  return { exitCode, output: child.output };
}

function withoutTimes({ exitCode, output }: Result): { exitCode: number; lines: string[] } {
  const text = output
    .replace(/\d\d:\d\d:\d\d/g, 'TIME')
    // Releases before 1.52 print the letter.
    .replace(/^O distinct/gm, '0 distinct')
    .replace(/(activityTimestamp|currentTimeNs|timeOfLastAppendPositionNs)=\d+/g, '$1=TIME');
  return { exitCode, lines: text.split('\n') };
}

describe("aeron cluster-tool and upstream's ClusterTool", () => {
  let stage = new Stage();
  afterEach(async () => {
    await stage.clear();
    stage = new Stage();
  });

  const started = async (version: AeronVersion) => {
    const cluster = new JavaCluster(stage, { version });
    const [member] = cluster.members;
    member!.start();
    const service = member!.javaService(AUCTION);
    const client = javaClusterClient(stage, cluster.ingressEndpoints, version);
    await client.line(/^CONNECTED/);
    client.type('bid 1 100\n');
    await client.line(/^BID/);
    return { member: member!, service, tools: new Tools(stage) };
  };

  const copyOf = ({ clusterDirectory }: Place): string => {
    const copy = join(dirname(stage.directory()), 'cluster');
    cpSync(clusterDirectory, copy, { recursive: true });
    return copy;
  };

  for (const version of Object.values(AERON_VERSIONS)) {
    it(`read the same recording log of a Java member ${version}, which ours controls`, async () => {
      const { member, service, tools } = await started(version);
      const dir = member.clusterDirectory;
      assert.equal((await tools.both([dir, 'pid'])).output, `${member.node!.pid}\n`);
      for (const action of ['suspend', 'resume', 'snapshot']) {
        assert.deepEqual(await tools.ours([dir, action]), said(action.toUpperCase()));
      }
      assert.match((await tools.both([dir, 'recording-log'])).output, /type=SNAPSHOT/);
      await stopOrderly(tools, member, service);
    });
  }

  it('print the same for a running Java member, and control it', SAME_OUTPUT, async () => {
    const { member, service, tools } = await started(AERON_VERSIONS.current);
    const dir = member.clusterDirectory;
    const { pid } = member.node!;
    assert.equal((await tools.both([dir, 'pid'])).output, `${pid}\n`);
    await tools.both([dir, 'errors']);
    assert.equal((await tools.both([dir, 'backup-query'])).exitCode, 255);
    await steer(tools, member);
    // Ours says what is missing, and then the same.
    const { exitCode, output } = await tools.theirs([dir, 'recovery-plan']);
    const more = `ERR: 'recovery-plan' needs an argument\n${output}`;
    assert.deepEqual(await tools.ours([dir, 'recovery-plan']), { exitCode, output: more });
    assert.deepEqual(await tools.ours([dir, 'validate-recording-log']), said('VALIDATE_RECORDING_LOG'));
    assert.deepEqual(await tools.theirs([dir, 'snapshot']), said('SNAPSHOT'));
    await stopOrderly(tools, member, service);
    await compareOffline(tools, member, ['pid', 'describe', 'recording-log', 'errors']);
  });

  it('print the same for a running Java member of 1.44, and control it', SAME_OUTPUT, async () => {
    const { member, service, tools } = await started(AERON_VERSIONS.tutorial);
    await steer(tools, member);
    await stopOrderly(tools, member, service);
    await tools.both([member.clusterDirectory, 'describe']);
  });

  it('print the same for a running member of ours, and control it', SAME_OUTPUT, async () => {
    const aeronDirectory = stage.directory();
    const home = dirname(aeronDirectory);
    const clusterDirectory = join(home, 'cluster');
    const ports = Array.from({ length: 5 }, () => `localhost:${freePort()}`);
    const properties = {
      'aeron.dir': aeronDirectory,
      'aeron.archive.dir': join(home, 'archive'),
      'aeron.archive.segment.file.length': '4m',
      'aeron.archive.control.channel': `aeron:udp?endpoint=${ports[4]}`,
      'aeron.archive.replication.channel': 'aeron:udp?endpoint=localhost:0',
      'aeron.cluster.dir': clusterDirectory,
      'aeron.cluster.member.id': 0,
      'aeron.cluster.members': ['0', ...ports].join(','),
      'aeron.cluster.ingress.channel': 'aeron:udp?term-length=64k',
      'aeron.cluster.log.channel': 'aeron:udp?term-length=256k',
      'aeron.cluster.replication.channel': 'aeron:udp?endpoint=localhost:0',
    };
    const node = stage.node('our node', [
      join(ROOT, 'build', 'test', 'bench', 'cluster-node-main.js'),
      ...Object.entries(properties).map(([name, value]) => `${name}=${value}`),
    ]);
    await node.line(/^ROLE LEADER/);
    const client = javaClusterClient(stage, `0=${ports[0]}`);
    await client.line(/^CONNECTED/);
    client.type('hello\n');
    await client.line(/^MESSAGE hello/);
    const tools = new Tools(stage);
    const place = { clusterDirectory, aeronDirectory };
    await tools.both([clusterDirectory, 'pid']);
    await tools.both([clusterDirectory, 'errors']);
    await steer(tools, place);
    for (const action of ['suspend', 'resume', 'snapshot', 'validate-recording-log']) {
      const expected = said(action.replaceAll('-', '_').toUpperCase());
      assert.deepEqual(await tools.theirs([clusterDirectory, action]), expected);
    }
    assert.deepEqual(await tools.theirs([clusterDirectory, 'shutdown']), said('SHUTDOWN'));
    await node.exit();
    await compareOffline(tools, place, ['pid', 'describe', 'recording-log']);
  });

  const said = (action: string) => ({ exitCode: 0, output: `Member [0]: ${action} applied successfully\n` });

  const steer = async (tools: Tools, { clusterDirectory: dir, aeronDirectory }: Place): Promise<void> => {
    await tools.both([dir, 'describe']);
    await tools.both([dir, 'list-members']);
    assert.equal((await tools.both([dir, 'is-leader'])).exitCode, 0);
    assert.deepEqual(await tools.ours([dir, 'suspend']), said('SUSPEND'));
    assert.equal((await tools.both([dir, 'snapshot'])).exitCode, 255);
    assert.deepEqual(await tools.ours([dir, 'resume']), said('RESUME'));
    assert.deepEqual(await tools.ours([dir, 'snapshot']), said('SNAPSHOT'));
    await tools.both([dir, 'recording-log']);
    await tools.both([dir, 'describe-latest-cm-snapshot']);
    await tools.both([dir, 'recovery-plan', '1'], {
      'aeron.dir': aeronDirectory,
      'aeron.archive.control.channel': 'aeron:ipc',
      'aeron.archive.control.response.channel': 'aeron:ipc',
    });
  };

  const stopOrderly = async (tools: Tools, member: JavaMember, service: Child): Promise<void> => {
    assert.deepEqual(await tools.ours([member.clusterDirectory, 'shutdown']), said('SHUTDOWN'));
    assert.equal(await service.exit(), 0);
    await member.stop();
  };

  /** Compares commands that do not need a running member. Those that change files get a copy each. */
  const compareOffline = async (tools: Tools, member: Place, readOnly: readonly string[]): Promise<void> => {
    const dir = member.clusterDirectory;
    for (const command of readOnly) {
      await tools.both([dir, command]);
    }
    await tools.both([dir, 'dance']);
    await tools.both([]);
    await tools.both([`${dir}-that-is-not-there`, 'pid']);
    for (const command of ['invalidate-latest-snapshot', 'seed-recording-log-from-snapshot', 'sort-recording-log']) {
      const copies = [copyOf(member), copyOf(member)] as const;
      const { exitCode, output } = await tools.ours([copies[0], command]);
      // Upstream's tool prints nothing in this case.
      const ours = { exitCode, output: output.replace('recording.log is in order already.\n', '') };
      assert.deepEqual(ours, await tools.theirs([copies[1], command]), command);
      const contents = copies.map((copy) => {
        const names = readdirSync(copy).filter((name) => name.startsWith('recording'));
        // Our checksums are in the last 8 bytes of each entry.
        const entriesOf = (name: string) => readFileSync(join(copy, name)).map((byte, at) => (at % 64 < 56 ? byte : 0));
        return names.map((name) => [name, Buffer.from(entriesOf(name)).toString('hex')]);
      });
      assert.deepEqual(contents[0], contents[1], `files after ${command}`);
    }
  };
});
