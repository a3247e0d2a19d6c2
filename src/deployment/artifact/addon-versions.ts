import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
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

/** The major version of Node.js in the last stage of a Dockerfile, if that is based on an official image with a numbered tag and uses the shipped addons. */
export function nodeVersionsOfImage(dockerfile: string): number[] {
  const [, image = ''] = [...dockerfile.matchAll(/^\s*FROM\s+(?:--\S+\s+)*(\S+)/gim)].at(-1) ?? [];
  const [, major] = /(?:^|\/)node:(\d+)/.exec(image) ?? [];
  const rebuildsAddons = /^[^#\n]*\b(rebuild|node-gyp)\b/m.test(dockerfile);
  return major === undefined || rebuildsAddons ? [] : [Number(major)];
}

/**
 * Compares a package's addons for one processor with the servers' Node.js, which the load check does not run.
 * @returns the problem, if a server can load none of them
 */
export function checkAddonVersions(
  { name }: Package,
  addons: readonly string[],
  { root, nodeVersions = [], report }: ArtifactOptions,
): string | undefined {
  const abis = addons.map(abiOf);
  if (abis.includes(undefined)) {
    return undefined;
  }
  const majors = abis.map((abi) => [...ABIS].find(([, each]) => each === abi)?.[0]);
  const built = majors[0] === undefined ? `NODE_MODULE_VERSION ${abis[0]}` : `Node.js ${majors[0]}`;
  const finding = `${name} has the addon ${pathFrom(root, addons[0]!)} for ${built}`;
  const unserved = nodeVersions.filter((each) => !majors.includes(each));
  // An unknown ABI may be that of an unknown version.
  const version = unserved.find((each) => ABIS.has(each) || !majors.includes(undefined));
  if (version !== undefined) {
    const problem = `${finding}, but none for the servers' Node.js ${version}. Reinstall the packages and deploy with Node.js ${version}, or change the version on the servers or in the Dockerfile`;
    report(`WARNING: ${problem}`);
    return problem;
  }
  if (nodeVersions.length === 0 || unserved.length > 0) {
    report(`WARNING: ${finding}. Check that the servers run that version`);
  }
  return undefined;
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

function runNode(code: string, words: readonly string[]): { status: number | null; stderr: string } {
  const env = { NODE_ENV: 'production', PATH: process.env['PATH'] };
  return spawnSync(process.execPath, ['--eval', code, ...words], {
    env,
    encoding: 'utf8',
    timeout: TIMEOUT_MS,
    killSignal: 'SIGKILL',
  });
}
