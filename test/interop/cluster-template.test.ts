import assert from 'node:assert/strict';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { connectCluster } from 'aeron-ts';
import { dispatch, encode } from '../../samples/clustered-service/src/generated/messages.ts';
import { AERON_VERSIONS, classPath, sbeClassPath } from '../../scripts/java.ts';
import { ROOT } from '../../scripts/run.ts';
import { PositionKeeper } from '../package/position-keeper.ts';

const TEMPLATE = join(ROOT, 'samples/clustered-service');
const README = readFileSync(join(TEMPLATE, 'README.md'), 'utf8');

describe('the clustered-service template', () => {
  const parent = mkdtempSync(join(tmpdir(), 'aeron-template-'));
  const keeper = new PositionKeeper(parent);
  // A copy, because `aeron new` would take seconds to pack this clone.
  before(() => {
    mkdirSync(join(parent, 'node_modules'));
    symlinkSync(ROOT, join(parent, 'node_modules/aeron-ts'));
    symlinkSync(join(ROOT, 'node_modules/@types'), join(parent, 'node_modules/@types'));
    keeper.linkCommands();
    cpSync(TEMPLATE, keeper.folder, { recursive: true });
    cpSync(join(TEMPLATE, 'package.template.json'), join(keeper.folder, 'package.json'));
    mkdirSync(join(keeper.folder, 'lib'));
    for (const [, name, version] of README.matchAll(/-Dartifact=\S+:(\S+):(\S+)/g)) {
      const jar = (name === 'sbe-all' ? sbeClassPath() : classPath(AERON_VERSIONS.current)).split(':')[1]!;
      symlinkSync(jar, join(keeper.folder, `lib/${name}-${version}.jar`));
    }
  });
  after(() => keeper.close().then(() => rmSync(parent, { recursive: true, force: true })));

  async function sendBadRequests(): Promise<void> {
    await using client = await connectCluster({ members: keeper.members, timeouts: 'upstream', giveUpAfter: '90s' });
    const request = encode('GetPosition', { requestId: 1n, symbol: 'ACME' });
    const replies = client.messages();
    for (const [bytes, expected] of [
      [request.subarray(0, 12), /^truncated: the message has 12 bytes, but GetPosition ends at byte 24$/],
      [request.with(2, 99), /^unknown-template: .* has no template id 99$/],
      [request.with(6, 1), /^newer-version: the request has schema version 1, but the cluster has version 0/],
    ] as const) {
      await client.send(bytes);
      dispatch((await replies.next()).value!.data, {
        Rejected: ({ reason, text }) => assert.match(`${reason}: ${text}`, expected),
        otherwise: ({ text }) => assert.fail(text),
      });
    }
  }

  it('answers bad requests, and then a Java client with codecs from the SBE tool', async () => {
    const members = await keeper.startMembers('--unencrypted');
    await sendBadRequests();
    const commands = README.slice(README.indexOf('OPENS='));
    const tooLittle = commands.trim().split('\n').at(-1)!.replace(/100$/, '0');
    const output = await keeper.run(commands + tooLittle);
    assert.match(output, /^the position in ACME is 100$/m);
    assert.match(output, /^invalid-value: Trade.quantity must be .* from 1 to 1000000000, not 0$/m);
    for (const line of members.output.match(/has started: process \d+/g)!) {
      assert.ok(process.kill(Number(line.split(' ').at(-1)), 0));
    }
    await keeper.stop(members, 'Ctrl-C');
    assert.deepEqual(keeper.memory, []);
  });

  it("runs on Java's consensus module, through bad requests and a failover", async () => {
    const members = await keeper.startMembers('--java');
    await sendBadRequests();
    await keeper.killLeader(members, '--java');
    await keeper.stop(members, 'SIGTERM');
    assert.deepEqual(keeper.memory, []);
  });

  it('says what --java lacks', async () => {
    for (const [variable, expected] of [
      ['PATH', /^--java needs Java 17 or later on the PATH, but found none\..*\n$/],
      ['AERON_JAR', /^--java needs Aeron's jar, but missing does not exist\..*\n {2}mvn dependency:copy .*\n$/],
    ] as const) {
      const start = keeper.start(`env ${variable}=missing "${process.execPath}" src/start.ts --java`);
      assert.equal(await start.exit(), 1);
      assert.match(start.output, expected);
    }
  });

  it('names a Java on which its Aeron does not start', async () => {
    const folder = mkdtempSync(join(parent, 'jdk-'));
    writeFileSync(join(folder, 'java'), '#!/bin/sh\necho openjdk 25.0.3\n', { mode: 0o755 });
    const start = keeper.start(`env PATH="${folder}" "${process.execPath}" src/start.ts --java`);
    assert.equal(await start.exit(), 1);
    assert.match(start.output, /^Aeron 1\.47\.4 does not start on Java 25\. Put Java 21 first on the PATH/);
  });
});
