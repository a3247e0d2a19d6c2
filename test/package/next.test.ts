import assert from 'node:assert/strict';
import { cpSync, mkdirSync, readdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { it } from 'node:test';
import { httpClient, Rejection, watch } from 'aeron-ts/kit/browser';
import type { bank } from '../../samples/http/bank.ts';
import { extraCertificates } from '../../scripts/extra-certificates.ts';
import { ROOT } from '../../scripts/run.ts';
import { Child } from '../interop/child.ts';
import { ownPorts } from '../ports.ts';
import { PackedProject } from './packed-project.ts';

const PROGRAMS: readonly string[] = ['next@16.5.0', 'react@19.3.1', 'react-dom@19.3.1'];
const LONG_MS = 300_000;

async function installNext(directory: string): Promise<void> {
  // In the project itself, npm would remove the packed package.
  const prefix = join(directory, 'download');
  const flags = ['--prefix', prefix, '--prefer-offline', '--ignore-scripts', '--no-audit', '--no-fund'];
  const install = new Child('npm install', 'npm', ['install', ...flags, ...PROGRAMS], extraCertificates());
  assert.equal(await install.exit(LONG_MS), 0, install.output);
  for (const name of readdirSync(join(prefix, 'node_modules'))) {
    renameSync(join(prefix, 'node_modules', name), join(directory, 'node_modules', name));
  }
  for (const name of ['typescript', 'zod']) {
    symlinkSync(join(ROOT, 'node_modules', name), join(directory, 'node_modules', name));
  }
}

function writeRecipe(directory: string, member: string): void {
  const page = readFileSync(join(ROOT, 'docs/build/http-gateway.md'), 'utf8');
  const section = /^### Next\.js$(.*?)^## /ms.exec(page)![1]!;
  const files = [...section.matchAll(/`(\S+)`:\n\n```\w+\n(.*?)^```$/gms)];
  assert.equal(files.length, 2);
  for (const [, path, code] of files) {
    const local = code!
      .replace(/members = \[.*\]/, `members = ['${member}']`)
      // Otherwise the build may look for newer versions on the internet.
      .replace('export default {', '$& experimental: { agentUpgrade: false },');
    assert.notEqual(local, code);
    mkdirSync(dirname(join(directory, path!)), { recursive: true });
    writeFileSync(join(directory, path!), local);
  }
  writeFileSync(join(directory, 'tsconfig.json'), '{ "compilerOptions": { "strict": true }, "include": ["app"] }');
}

it('The Next.js recipe builds without a cluster, and serves one that starts after its first request', async (test) => {
  const project = new PackedProject();
  const children: Child[] = [];
  const ended = new AbortController();
  test.after(async () => {
    ended.abort();
    await Promise.allSettled(children.map((child) => child.kill('SIGTERM')));
    project.remove();
  });
  const environment = { MEMBERS: `127.0.0.1:${ownPorts()}`, NEXT_TELEMETRY_DISABLED: '1' };
  const node = (line: string): Child => {
    const child = new Child(line, process.execPath, line.split(' '), environment, project.directory);
    children.push(child);
    return child;
  };
  await installNext(project.directory);
  writeRecipe(project.directory, environment.MEMBERS);
  assert.equal(await node('node_modules/.bin/next build').exit(LONG_MS), 0);

  const server = node('node_modules/.bin/next start --hostname 127.0.0.1 --port 0');
  const url = `${/http:[/\d.:]+/.exec(await server.line(/Local:/))![0]}/api`;
  const early = await fetch(`${url}/readyz`);
  assert.deepEqual([early.status, early.headers.get('Retry-After')], [503, '1']);
  await server.line(/Cannot connect to the cluster/);

  cpSync(join(ROOT, 'samples/http'), join(project.directory, 'bank'), { recursive: true });
  await node('bank/member-main.ts').line(/has started/);
  const client = httpClient<typeof bank>(url);
  assert.deepEqual(await client.deposit({ account: 'ada', amount: 5n }), { balance: 5n });
  await assert.rejects(client.withdraw({ account: 'ada', amount: 6n }), (error) =>
    Rejection.is(error, 'INSUFFICIENT_FUNDS'),
  );

  const { signal } = ended;
  const balances = watch(client).balance('ada', { signal })[Symbol.asyncIterator]();
  assert.equal((await balances.next()).value, 5n);
  await httpClient<typeof bank>(url, { fetch }).deposit({ account: 'ada', amount: 2n });
  assert.equal((await balances.next()).value, 7n);
  const messages = client.follow('balances', { after: 0, signal })[Symbol.asyncIterator]();
  assert.deepEqual((await messages.next()).value, { account: 'ada', balance: 5n });

  const preflight = await fetch(`${url}/deposit`, { method: 'OPTIONS', headers: { Origin: 'https://bank.example' } });
  assert.equal(preflight.headers.get('Access-Control-Allow-Origin'), 'https://bank.example');
});
