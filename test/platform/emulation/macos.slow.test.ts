import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { AERON_MAIN, ROOT } from '../../../scripts/run.ts';
import { Child } from '../../interop/child.ts';
import { ownPorts } from '../../ports.ts';
import { EMULATIONS, type Emulation, runNode, runTests, WITHOUT_MACOS_LAYER } from './emulate.ts';

const AERON = join(ROOT, 'build', AERON_MAIN);
const urlOf = (module: string) => JSON.stringify(new URL(`../../../src/${module}.js`, import.meta.url));

describe('Under the rules of macOS', { skip: WITHOUT_MACOS_LAYER }, () => {
  let macos: Emulation;
  let directory: string;
  before(() => {
    directory = mkdtempSync(join(tmpdir(), 'aeron-macos-'));
    macos = EMULATIONS.macos(directory);
  });
  after(() => rmSync(directory, { recursive: true }));
  const evaluate = (program: string) => runNode(macos, ['--input-type=module', '-e', program]);

  /** Returns the failure that `aeron doctor` finds after a change of the product's description of macOS. */
  const failureWith = (change: object) =>
    evaluate(
      `const { darwin } = await import(${urlOf('platform/native/darwin')});
      Object.assign(darwin, ${JSON.stringify(change)});
      const { trySystemCalls } = await import(${urlOf('cli/doctor/system-calls')});
      const { nativePlatform } = await import(${urlOf('platform/native/mod')});
      console.log((await trySystemCalls(nativePlatform()))?.what);`,
    );

  it('the platform keeps its contract', () => {
    assert.ok(runTests(macos, 'platform/native', '--test-name-pattern=the platform contract') > 200);
  });

  it('three members with credentials fail over, and apply each call once', () => {
    execFileSync(process.execPath, [AERON, 'credentials', 'init', '--dir', join(directory, 'keys')]);
    const env = { ...macos.env, AERON_CREDENTIALS: join(directory, 'keys', 'member.key') };
    assert.equal(runTests({ ...macos, env }, 'kit/smoke'), 2);
  });

  it('`aeron doctor` proves the system calls, and describes the machine', () => {
    const { stdout } = spawnSync(macos.node, [AERON, 'doctor', '--json', directory], {
      env: macos.env,
      encoding: 'utf8',
    });
    const { findings, machine } = JSON.parse(stdout);
    assert.doesNotMatch(JSON.stringify(findings), /this machine cannot/);
    assert.match(machine, /^aeron-ts [\d.]+, Node\.js [\d.]+, Darwin \S+ on (x64|arm64)$/);
  });

  it('tools find a running member without its directory, and its address must be one that macOS has', () => {
    const output = evaluate(
      `const { defineService, serve } = await import('aeron-ts/kit');
      const service = defineService({ name: 'found', state: () => ({}), commands: {} });
      const start = (host) => serve(service, { member: 0, members: [host + ':${ownPorts()}'], dir: '${directory}/data' });
      await start('127.0.0.2').catch(({ message }) => console.log(message));
      const { Observer } = await import(${urlOf('observe/mod')});
      const { nativePlatform } = await import(${urlOf('platform/native/mod')});
      const member = await start('127.0.0.1');
      console.log(new Observer(nativePlatform()).observe().members.map((each) => each.directory).join());
      await member.close();`,
    );
    assert.match(output, /loopback address that this machine lacks: give each member 127\.0\.0\.1 /);
    assert.ok(output.includes(`\n${directory}/data/found-0/cluster\n`), output);
  });

  // These also prove the layer: each is right on Linux.
  for (const [fault, change, expected] of [
    ['a control pointer without a message', { udpSegment: 103 }, /cannot send and receive a datagram: .*\(EINVAL\)/],
    ['a socket that may block', { socketNonBlocking: 0 }, /cannot send and receive a datagram: cannot send/],
    ['a flag in the type of a socket', { socketCloseOnExec: 0x80000 }, /datagram: .*\(EPROTONOSUPPORT\)/],
    ['the default send buffer', { defaultSendBufferLength: 0 }, /cannot answer on a connected socket: .*\(EMSGSIZE\)/],
    ["Linux's flag of msync", { syncSynchronously: 4 }, /cannot share a mapped file: cannot sync .*\(EINVAL\)/],
    ['a function of Linux', { hasBatchCalls: true }, /cannot call the C library: .* no function ppoll/],
  ] as const) {
    it(`\`aeron doctor\` names the step that fails with ${fault}`, () => {
      assert.match(failureWith(change), expected);
    });
  }

  it('a socket gets a long buffer although the kernel refuses the longest, and a route is found without a port', () => {
    const output = evaluate(
      `const { network } = (await import(${urlOf('platform/native/mod')})).nativePlatform();
      const bind = (await import(${urlOf('platform/mod')})).SocketAddress.of('127.0.0.1', 0);
      const { sendBufferLength } = network.openUdp({ bind, sendBufferLength: 2 ** 31 - 1 });
      console.log(sendBufferLength > 65_535, network.sourceTowards(bind)?.key);`,
    );
    assert.equal(output, 'true 127.0.0.1:0\n');
  });

  it('the sync of a mapped file, such as that of a vote, ends with a full sync', () => {
    const output = evaluate(
      `import fs from 'node:fs';
      fs.fsyncSync = (fd) => console.log(fs.fstatSync(fd).isFile() ? 'file' : 'directory');
      const { files } = (await import(${urlOf('platform/native/mod')})).nativePlatform();
      const file = files.createMapped('${directory}/vote', 4096);
      file.sync();
      files.rename(file.path, file.path + '.old');
      file.sync();`,
    );
    assert.equal(output, 'file\ndirectory\n');
  });

  it('a directory is not taken from an owner that runs in another time zone', async () => {
    const program = `
      const { ownDirectory } = await import(${urlOf('launch/internal')});
      try { ownDirectory('${directory}/owned', []); } catch ({ code }) { console.log(code); process.exit(); }
      console.log('owns');
      process.stdin.resume();`;
    const owner = new Child('owner', macos.node, ['--input-type=module', '-e', program], { ...macos.env, TZ: 'XYZ-9' });
    await owner.line(/^owns/);
    const whileItRuns = evaluate(program);
    await owner.kill('SIGKILL');
    assert.deepEqual([whileItRuns, evaluate(program)], ['ACTIVE_MARK_FILE\n', 'owns\n']);
  });
});
