import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { serveMember } from 'aeron-ts';
import { serve } from 'aeron-ts/kit';
import { ROOT } from '../../scripts/run.ts';
import { Observer } from '../../src/observe/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { Child } from '../interop/child.ts';
import { MemberProcesses } from '../kit/member-processes.ts';
import { ownPorts } from '../ports.ts';
import { Place, until } from '../robustness/place.ts';
import { counter } from './counter.ts';

type Runtime = readonly [program: string, ...flags: string[]];

const RUNTIMES: readonly Runtime[] = [
  ['bun', '--no-install'],
  ['deno', 'run', '--no-lock', '-A'],
];
const FREEBSD = pretend("process, 'platform', { value: 'freebsd' }");
const OFFLINE = { DO_NOT_TRACK: '1', DENO_NO_UPDATE_CHECK: '1', BUN_RUNTIME_TRANSPILER_CACHE_PATH: '0' };
const AERON = '../../dist/aeron';
const skip =
  !process.env['CI'] &&
  RUNTIMES.some(
    ([program]) => spawnSync(program, ['--version'], { env: { ...process.env, ...OFFLINE } }).status !== 0,
  ) &&
  'needs Bun and Deno: npm install --global bun deno';

const place = new Place();
const addresses = [`localhost:${ownPorts()}`, `localhost:${ownPorts() + 10}`] as const;
let dir: string;

beforeEach(() => {
  dir = place.makeDirectory(place.directory());
});
afterEach(() => place.clear());

function pretend(property: string): Runtime {
  return [process.execPath, '--import', `data:text/javascript,Object.defineProperty(${property})`];
}

function start(
  [program, ...flags]: Runtime,
  main: string,
  args: readonly string[],
  variables: NodeJS.ProcessEnv = {},
): Child {
  const file = join(ROOT, 'build/test/runtimes', `${main}.js`);
  const environment = { ...OFFLINE, USER: 'another', DENO_DIR: place.directory(), ...variables };
  const child = new Child(program, program, [...flags, file, ...args], environment, dir);
  place.onClear(() => child.kill());
  return child;
}

async function run(
  runtime: Runtime,
  main: string,
  args: readonly string[] = [],
  exitCode: number = 0,
): Promise<string> {
  const child = start(runtime, main, args);
  assert.equal(await child.finish(), exitCode, child.output);
  return child.output.trim();
}

async function assertRefuses(runtime: Runtime, inLibrary: RegExp, inCommand: RegExp): Promise<void> {
  const lines = (await run(runtime, 'refusals-main', addresses)).split('\n');
  assert.equal(lines.length, 8);
  for (const line of lines) {
    assert.match(line, inLibrary);
  }
  assert.match(await run(runtime, AERON, ['credentials', 'init'], 1), inCommand);
  assert.deepEqual(readdirSync(dir), []);
}

describe('Bun and Deno', { skip }, () => {
  it('call and watch with credentials through a failover, and exit after close', async () => {
    await run([process.execPath], AERON, ['credentials', 'init']);
    const keyOf = (name: string): NodeJS.ProcessEnv => ({ AERON_CREDENTIALS: `${dir}/credentials/${name}.key` });
    const bank = new MemberProcesses(place, 3);
    await Promise.all([0, 1, 2].map((member) => bank.start(member, 'member-main', keyOf('member'))));
    // A member counts towards the quorum only after it has caught up once.
    const observer = new Observer(nativePlatform(), { directories: [bank.dir] });
    const joined = (): number =>
      observer.observe().members.filter(({ electionState }) => electionState === 'CLOSED').length;
    await until('all members have joined', () => bank.leader >= 0 && joined() === 3);
    const gateway = start(
      [process.execPath],
      AERON,
      ['gateway', bank.members.join(), '--listen', `127.0.0.1:${ownPorts()}`],
      keyOf('client'),
    );
    const url = /http:\/\/[\d.]+:\d+/.exec(await gateway.line(/http:/))![0];
    const clients = RUNTIMES.map((each) =>
      start(each, 'clients-main', [each[0], bank.members.join(), url], keyOf('client')),
    );
    await Promise.all(clients.map((client) => client.line(/^calling$/)));

    await (await until('a leader', () => bank.processes[bank.leader])).kill();
    assert.deepEqual(await Promise.all(clients.map((client) => client.finish())), [0, 0]);
    for (const { output } of clients) {
      assert.match(output, /^closed$/m);
    }
    assert.equal(await run(['deno', 'run', '--no-lock', '--allow-net'], 'http-main', [url]), 'http 0\nsocket 0');
    assert.match(await run(FREEBSD, 'http-main', [url]), /^http 0/);
    await gateway.kill('SIGTERM');
  });

  it('call a kit service and a plain one without credentials, and serve a gateway', async () => {
    const service = new URL('../launch/dice-service.js', import.meta.url);
    await using _kit = await serve(counter, { member: 0, members: [addresses[0]], dir });
    await using _plain = await serveMember({ member: 0, members: [addresses[1]], dir, service });
    const outputs = await Promise.all(RUNTIMES.map((each) => run(each, 'unsecured-main', [each[0], ...addresses])));
    // The default directory of a driver contains the name of the user.
    const expected = `1 echo ${nativePlatform().environment.userName}`;
    // Deno 2.9 prints a notice when a handler uses the signal of a request.
    const results = outputs.map((output) => output.replace(/^Deno\.serve: request\.signal.*$/m, '').trim());
    assert.deepEqual(results, [expected, expected]);
  });

  it('refuse members and commands before they write a file', async () => {
    const inLibrary = /^NO_NATIVE_PLATFORM .* needs Node\.js, and this is (Bun|Deno) \d.*with `node`/;
    await Promise.all(
      RUNTIMES.map((each) => assertRefuses(each, inLibrary, /needs Node\.js.*`npx aeron credentials`/)),
    );
  });

  it('run mockCluster and simulate', async () => {
    assert.deepEqual(await Promise.all(RUNTIMES.map((each) => run(each, 'testing-main'))), ['1\n2', '1\n2']);
  });

  it('name the permissions or the version that a client needs', async () => {
    const args = ['a', ...addresses];
    assert.match(await run(['deno', 'run', '--no-lock'], 'unsecured-main', args, 1), /use `deno run -A`/);
    const old = pretend("process.versions, 'bun', { value: '1.3.11' }");
    assert.match(await run(old, 'unsecured-main', args, 1), /Bun 1\.3\.11 is too old .* install Bun 1\.4 or later/);
  });
});

describe('Node.js that reports an unsupported platform', () => {
  it('points to a Linux container and says what works before it writes a file', async () => {
    await assertRefuses(
      FREEBSD,
      /^NO_NATIVE_PLATFORM .* a Linux container.*httpClient.*mockCluster/,
      /a Linux container/,
    );
    assert.match(
      await run(FREEBSD, 'unsecured-main', ['a', ...addresses], 1),
      /freebsd-\w+; run this program in a Linux container/,
    );
  });

  it('runs mockCluster and simulate', async () => {
    assert.equal(await run(FREEBSD, 'testing-main'), '1\n2');
  });
});
