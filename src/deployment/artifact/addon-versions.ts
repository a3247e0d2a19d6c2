import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { failure } from '../program.ts';
import type { ArtifactOptions } from './options.ts';
import { pathFrom } from './package-json.ts';
import type { Package } from './production-packages.ts';

const TIMEOUT_MS = 10_000;
/** NODE_MODULE_VERSION, by major version of Node.js. */
const ABIS: ReadonlyMap<number, number> = new Map([
  [18, 108],
  [20, 115],
  [21, 120],
  [22, 127],
  [23, 131],
  [24, 137],
  [25, 141],
  [26, 147],
  [Number.parseInt(process.versions.node, 10), Number(process.versions.modules)],
]);

const LOAD_ADDON = `process.dlopen({ exports: {} }, process.argv[1]); process.exit();`;
/** Succeeds if a package tries its addon while it loads, and survives the failure. */
const LOAD_WITHOUT_ADDON = `
let hasTried = false;
process.exitCode = 1;
process.dlopen = (_, file) => {
  hasTried ||= file.startsWith(process.argv[1]);
  throw Object.assign(new Error('wrong NODE_MODULE_VERSION'), { code: 'ERR_DLOPEN_FAILED' });
};
import(process.argv[2]).then(() => process.exit(hasTried ? 0 : 1));`;

/** The major version of Node.js in the last stage of a Dockerfile, if that is based on an official image with a numbered tag. */
export function nodeVersionsOfImage(dockerfile: string): number[] {
  const [, image = ''] = [...dockerfile.matchAll(/^\s*FROM\s+(?:--\S+\s+)*(\S+)/gim)].at(-1) ?? [];
  const [, major] = /(?:^|\/)node:(\d+)/.exec(image) ?? [];
  return major === undefined ? [] : [Number(major)];
}

/**
 * Compares a package's addons for one processor with the servers' Node.js, which the load check does not run.
 * @throws AeronError DEPLOYMENT_FAILED
 */
export function checkAddonVersions(
  { name, source, isOwn }: Package,
  addons: readonly string[],
  isRequired: boolean,
  { root, nodeVersions = [], report }: ArtifactOptions,
): void {
  const abis = addons.map(abiOf);
  if (abis.includes(undefined)) {
    return;
  }
  const majors = abis.map((abi) => [...ABIS].find(([, each]) => each === abi)?.[0]);
  const built = majors[0] === undefined ? `NODE_MODULE_VERSION ${abis[0]}` : `Node.js ${majors[0]}`;
  const finding = `${name} has the addon ${pathFrom(root, addons[0]!)} for ${built}`;
  const unserved = nodeVersions.filter((each) => !majors.includes(each));
  // An unknown ABI may be that of an unknown version.
  const version = unserved.find((each) => ABIS.has(each) || !majors.includes(undefined));
  if (version !== undefined) {
    const problem = `${finding}, but none for the servers' Node.js ${version}. Reinstall the packages and deploy with Node.js ${version}, or change the version on the servers or in the Dockerfile`;
    if (isRequired && (isOwn || runNode(LOAD_WITHOUT_ADDON, [source, name], source).status !== 0)) {
      throw failure(`${problem}. If it works without the addon, delete that file`);
    }
    report(`WARNING: ${problem}`);
  } else if (nodeVersions.length === 0 || unserved.length > 0) {
    report(`WARNING: ${finding}. Check that the servers run that version`);
  }
}

/** Undefined for Node-API, which works with every version, and for an addon that cannot be examined on this machine. */
function abiOf(file: string): number | undefined {
  const bytes = readFileSync(file);
  const offset = bytes.indexOf('node_register_module_v');
  let abi = offset < 0 ? undefined : /_v(\d+)/.exec(bytes.toString('latin1', offset, offset + 32))?.[1];
  if (
    abi === undefined &&
    bytes.includes('node_module_register') &&
    !/napi_(register_module|module_register)/.test(bytes.toString('latin1'))
  ) {
    // NODE_MODULE() exports no symbol. It passes the number to Node.js when the file is loaded.
    const { status, stderr } = runNode(LOAD_ADDON, [file]);
    abi = status === 0 ? process.versions.modules : /NODE_MODULE_VERSION (\d+)/.exec(stderr)?.[1];
  }
  return abi === undefined ? undefined : Number(abi);
}

function runNode(code: string, words: readonly string[], cwd?: string): { status: number | null; stderr: string } {
  const env = { NODE_ENV: 'production', PATH: process.env['PATH'] };
  return spawnSync(process.execPath, ['--eval', code, ...words], {
    cwd,
    env,
    encoding: 'utf8',
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
}
