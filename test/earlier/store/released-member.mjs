// The only member of a secured cluster, which runs `service.release`. Its service is named 'stored', notes the result of each
// call in `seen`, and has the query `all`.
import { execFile } from 'node:child_process';
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';

const [checkout, dir, port, answersFile] = process.argv.slice(2);
const kit = await import(pathToFileURL(`${checkout}/build/dist/kit.js`).href);
const members = [`localhost:${port}`];
const aeron = (...words) =>
  promisify(execFile)(process.execPath, [`${checkout}/build/dist/aeron.js`, ...words], { cwd: dir });

/** Whether an earlier run has left its data. */
export const isContinued = existsSync(dir);
let client;

function write({ before = '', state = '', parts, all = '(s) => s.seen' }) {
  writeFileSync(
    `${dir}/service.js`,
    `import { defineService, Rejection, table } from 'aeron-ts/kit';
${before}
export const service = defineService({
  name: 'stored',
  state: () => ({ seen: [], ${state} }),
  queries: { all: ${all} },
  ${parts}
});`,
  );
}

/** Returns a client. The source and the flags of `aeron build` count only in a new directory. */
export async function start(source, ...flags) {
  if (!isContinued) {
    mkdirSync(dir);
    write(source);
    await aeron('credentials', 'init');
    await aeron('build', 'service.js', '--out', 'service.release', ...flags);
  }
  await kit.serve(`${dir}/service.release`, {
    member: 0,
    members,
    dir,
    credentials: `${dir}/credentials/member.key`,
    node: { driver: { aeronDirectoryName: `${dir}-driver-${process.pid}` }, archive: { segmentFileLength: 4 << 20 } },
  });
  client = await kit.connect({ members, credentials: `${dir}/credentials/client.key` });
  return client;
}

export function deploy(source, ...flags) {
  write(source);
  const words = ['service.js', '--yes', '--no-compare', '--credentials', 'credentials/operator.key'];
  return aeron('deploy', members[0], ...words, ...flags);
}

export const snapshot = () => aeron('cluster-tool', 'stored-0/cluster', 'snapshot');

/** Stores the answer of `all`, and kills the member. */
export async function end() {
  writeFileSync(answersFile, `${JSON.stringify(await client.all())}\n`);
  rmSync(`${dir}/service.js`, { force: true });
  process.kill(process.pid, 'SIGKILL');
}
