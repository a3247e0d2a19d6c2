import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { ROOT } from '../../scripts/run.ts';
import { ClusterClient } from '../../src/cluster/client/mod.ts';
import { runClusterTool } from '../../src/cluster/tool/mod.ts';
import { connect } from '../../src/kit/mod.ts';
import { ClusterNode } from '../../src/launch/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { serve } from '../kit/bundled-serve.ts';
import { ledger } from '../kit/ledger.ts';
import { ownPorts } from '../ports.ts';
import { MemberPlace } from './place.ts';

const SERVICE = fileURLToPath(new URL('./dice-service.js', import.meta.url));

/** Runs a member that gets these messages, and takes a snapshot where the word is 'snapshot'. */
async function runMember(place: MemberPlace, words: readonly string[]): Promise<void> {
  await using node = await ClusterNode.launch({ ...place.components, services: [{ serviceModule: SERVICE }] });
  await using client = await ClusterClient.connect({
    aeronDirectoryName: node.aeronDirectoryName,
    ingressChannel: 'aeron:udp?term-length=64k',
    ingressEndpoints: place.ingressEndpoints,
    egressChannel: 'aeron:udp?endpoint=localhost:0',
    messageTimeoutNs: '120s',
  });
  const answers = client.messages()[Symbol.asyncIterator]();
  for (const word of words) {
    if (word === 'snapshot') {
      const lines: string[] = [];
      const say = (line: string) => lines.push(line);
      assert.equal(
        runClusterTool(nativePlatform(), [place.clusterDir, 'snapshot'], { out: say, err: say }),
        0,
        `${lines}`,
      );
    } else {
      await client.send(word);
      await answers.next();
    }
  }
}

function verify(service: string, ...words: readonly string[]) {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(ROOT, 'build/dist/aeron.js'), 'verify-determinism', '--service', service, ...words],
    { encoding: 'utf8' },
  );
  return { status, output: stdout + stderr };
}

describe('aeron verify-determinism', () => {
  const good = new MemberPlace();
  const bad = new MemberPlace();
  before(async () => {
    await runMember(good, ['one', 'sum', 'snapshot', 'two', 'sum']);
    await runMember(bad, ['one', 'two', 'sum', 'roll', 'three', 'sum', 'snapshot', 'four']);
  });
  after(() => {
    good.remove();
    bad.remove();
  });

  it('finds no difference for a deterministic service', () => {
    const { status, output } = verify(SERVICE, good.home);
    assert.match(
      output,
      /frames of the log, from position 0 to \d+, and 1 later snapshots\nsame: first replay and second replay\n/,
    );
    assert.match(
      output,
      /^same: the state .*\nnot compared: the replies .*\nsame: .*its own snapshot.*\nsame: .*member's snapshot.*\n$/m,
    );
    assert.equal(status, 0);
  });

  it('names the message at which the state became different, although only a later answer shows it', () => {
    const { status, output } = verify(SERVICE, bad.home);
    assert.match(
      output,
      /DIFFERENT: state after the message that ends at position \d+ of the log\n {2}message: 'roll'\n/,
    );
    assert.match(output, /state, first replay: bytes .*\n {2}state, second replay: bytes /);
    assert.match(
      output,
      /DIFFERENT: the snapshot that this member took at position \d+ is not what the service writes/,
    );
    assert.equal(status, 1);
  });

  it('reports where the logs of two members differ', () => {
    const { status, output } = verify(SERVICE, good.home, bad.home);
    assert.match(output, /DIFFERENT: the logs themselves, up to position \d+/);
    assert.equal(status, 1);
  });

  it('replays a service of aeron-ts/kit, also with the determinism guard', async () => {
    const dir = mkdtempSync(join(tmpdir(), 'aeron-kit-'));
    const members = [`localhost:${ownPorts()}`];
    const module = new URL('../kit/ledger.js', import.meta.url);
    process.env['AERON_CLUSTER_SERVICE_DETERMINISM_GUARD'] = 'true';
    try {
      await using _member = await serve(ledger, { member: 0, members, dir, module });
      await using bank = await connect<typeof ledger>({ members });
      await bank.deposit({ account: 'ada', amount: 50n });
      await bank.transfer({ from: 'ada', to: 'bob', amount: 5n });
    } finally {
      delete process.env['AERON_CLUSTER_SERVICE_DETERMINISM_GUARD'];
    }
    const { status, output } = verify(fileURLToPath(module), `${dir}/ledger-0`);
    assert.match(output, /same: first replay and second replay\n/);
    assert.equal(status, 0);
    rmSync(dir, { recursive: true });
  });

  it('fails if the given egress has no replies, instead of comparing nothing', () => {
    const { status, output } = verify(SERVICE, '--egress', good.home, good.home);
    assert.match(output, /^not compared: the replies, because --egress has none/m);
    assert.equal(status, 1);
  });

  it('reports in one line that it cannot load the service', () => {
    const { status, output } = verify('/nowhere/service.js', good.home);
    assert.match(output, /^aeron verify-determinism: --service \/nowhere\/service\.js cannot be loaded: .*\n$/);
    assert.equal(status, 1);
  });

  it('reports which files are missing in a directory', () => {
    const { status, output } = verify(SERVICE, '/tmp');
    assert.match(output, /there is no archive\.catalog in \/tmp or its subdirectories/);
    assert.equal(status, 1);
  });
});
