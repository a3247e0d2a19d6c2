import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';

/*
 * Makes build/dist, which is what `import 'aeron-ts'` loads: the same code as in src/, in few files. Node.js needs up to a
 * millisecond for each file that it loads, and a cluster member would have 800 of them.
 */

const withSlashes = (path) => path.replaceAll(sep, '/');
const pathPattern = (source) => new RegExp(source.replaceAll('/', '[\\\\/]'));

const { exports } = JSON.parse(readFileSync(new URL('package.json', import.meta.url), 'utf8'));
const entries = Object.values(exports).filter(
  (entry) => entry.types !== undefined && entry !== exports['./kit/browser'] && entry !== exports['./kit/react'],
);
const modules = readdirSync(new URL('src', import.meta.url), { recursive: true })
  .filter((file) => basename(file) === 'internal.ts')
  .map((file) => withSlashes(dirname(file)));

/** Returns the licences and notices of the packages that a file contains, as a comment: who copies the file has to copy them too. */
export function licencesOf({ moduleIds }) {
  const folders = new Set(moduleIds.map((id) => /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(withSlashes(id))?.[0]));
  folders.delete(undefined);
  // Packages of one project repeat a licence, and append notices to it.
  const packagesByText = new Map();
  for (const { title, text, notice } of [...folders].map(licenceOf)) {
    for (const part of [...text.split(/(?<=END OF TERMS AND CONDITIONS)/), notice]
      .map((each) => each.trim())
      .filter(Boolean)) {
      packagesByText.set(part, [...(packagesByText.get(part) ?? []), title]);
    }
  }
  return [...packagesByText]
    .map(([text, titles]) => `/*!\n${titles.join('\n')}\n\n${text.replaceAll('*/', '* /')}\n*/`)
    .join('\n');
}

/** @throws Error for a package without a licence */
function licenceOf(folder) {
  const { name, version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const file = readdirSync(folder).find((each) => /^licen[cs]e/i.test(each));
  if (file === undefined) {
    throw new Error(`${folder} has no licence, and would be a part of the package`);
  }
  const notice = existsSync(join(folder, 'NOTICE')) ? readFileSync(join(folder, 'NOTICE'), 'utf8') : '';
  return { title: `${name} ${version}`, text: readFileSync(join(folder, file), 'utf8'), notice };
}

/** Names the file of a module after the module, and not after its `internal.ts`. */
function nameOfChunk({ name, moduleIds }) {
  const module = moduleIds
    .map(withSlashes)
    .findLast((id) => id.endsWith('/internal.ts'))
    ?.split('/')
    .at(-2);
  return `${name === 'internal' && module !== undefined ? module : name}-[hash].js`;
}

const code = {
  input: {
    ...Object.fromEntries(
      entries.map(({ types, default: file }) => [
        basename(file, '.js'),
        types.replace('./build/', '').replace('.d.ts', '.ts'),
      ]),
    ),
    aeron: 'src/cli/main.ts',
    'deployment-task': 'src/cli/deployment/task-main.ts',
    // Threads are started from files beside the code that starts them.
    'node-thread': 'src/launch/thread/node-thread.ts',
    'stand-in-thread': 'src/launch/thread/stand-in-thread.ts',
    'task-relay': 'src/threads/task-relay.ts',
    'replay-tasks': 'src/replay/determinism/replay-tasks.ts',
    'copy-supervisor-thread': 'src/replay/worker/copy-supervisor-thread.ts',
    'copy-thread': 'src/replay/worker/copy-thread.ts',
    'history-thread': 'src/kit/history/history-thread.ts',
    'fingerprint-thread': 'src/kit/code/release/fingerprint-thread.ts',
    'dev-member': 'src/dev/dev-member.ts',
    'alarm-thread': 'src/platform/native/alarm-thread.ts',
    'name-thread': 'src/platform/native/name-thread.ts',
    'service-in-thread': 'src/kit/service-in-thread.ts',
  },
  platform: 'node',
  external: [
    '@sqlite.org/sqlite-wasm',
    'acorn',
    'age-encryption',
    'aws4fetch',
    /^csv-parse/,
    'esbuild',
    'ignore',
    'jose',
    /^modern-tar/,
    'ws',
  ],
  transform: { target: 'node26' },
  // Whoever imports something of these modules loads all of it. Otherwise there would be three times as many files.
  treeshake: { moduleSideEffects: [{ test: pathPattern(`/src/(${modules.join('|')})/`), sideEffects: true }] },
  output: {
    dir: 'build/dist',
    cleanDir: true,
    entryFileNames: '[name].js',
    chunkFileNames: nameOfChunk,
    // Node.js would scan doc comments at each start, and keep them in each thread. Declarations have them.
    comments: { jsdoc: false },
    // For profiles and tests. The package has neither the maps nor `src`, so the bundles do not name them.
    sourcemap: 'hidden',
    sourcemapExcludeSources: true,
    banner: licencesOf,
  },
  logLevel: 'warn',
};

/** What runs in the browser, in one file: `aeron console` serves it. */
const consolePage = {
  input: { 'console-page': 'src/console/page/main.tsx' },
  platform: 'browser',
  tsconfig: 'src/console/page/tsconfig.json',
  moduleTypes: { '.css': 'text', '.svg': 'dataurl' },
  output: { dir: 'build/dist', minify: true, banner: licencesOf },
  logLevel: 'warn',
};

/** The client of a gateway, in one file that shares nothing with the others: a page loads only what it needs. */
const browserClient = {
  input: { 'kit-browser': 'src/kit/remote/mod.ts' },
  platform: 'browser',
  transform: { target: 'es2025' },
  treeshake: { moduleSideEffects: false },
  output: { dir: 'build/dist' },
  logLevel: 'warn',
};

const reactHooks = { ...browserClient, input: { 'kit-react': 'src/kit/react/mod.ts' }, external: ['react'] };

/** CommonJS, because a release loads it synchronously. */
const portableMath = {
  input: 'src/kit/code/release/portable-math.ts',
  platform: 'node',
  output: {
    file: 'build/dist/portable-math.cjs',
    format: 'cjs',
    minify: true,
    comments: false,
    postBanner: licencesOf,
  },
  logLevel: 'warn',
};

export default [code, portableMath, consolePage, browserClient, reactHooks];
