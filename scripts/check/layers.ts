import { dirname, join } from 'node:path/posix';
import { importsOf, type SourceFile, withoutComments } from './imports.ts';

interface Module {
  /** The modules that it may import, each through its `internal.ts` if there is one, or else its `mod.ts`. */
  readonly imports: readonly string[] | 'all';
  /** Its folders, separated by spaces, lowest layer first. A folder may not import from those after it. */
  readonly folders?: string;
  /** What it may use instead of `Platform`: globals such as `Date.now`, or those and `node:*`. */
  readonly access?: 'globals' | 'node';
  readonly libraries?: readonly string[];
}

const BASE = ['sbe', 'sbe/rules', 'platform', 'agrona', 'protocol', 'events'];
const ARCHIVE_CLIENT = [...BASE, 'client', 'archive/codecs'];
const CLUSTER_FILES = [...BASE, 'cluster/codecs', 'cluster/mark-codecs', 'cluster/node-state-codecs'];
const CLUSTER_PROTOCOL = [...CLUSTER_FILES, 'cluster/files', 'client'];
const CLUSTER = [...CLUSTER_PROTOCOL, 'cluster/protocol', 'archive/client', 'archive/codecs'];
const REPLAY_TOOL = ['platform', 'agrona', 'platform/native', 'cluster/service', 'threads', 'replay'];
const KIT_BASE = ['platform', 'agrona', 'kit/definition'];
const KIT = [
  ...KIT_BASE,
  'sbe',
  'client',
  'cluster',
  'cluster/client',
  'cluster/service',
  'kit/encoding',
  'kit/table',
  'kit/state',
  'kit/codecs',
  'kit/code/definition',
];

/** The modules of src/. '' is the package's entry point. */
const MODULES: Readonly<Record<string, Module>> = {
  'sbe/rules': { imports: [] },
  sbe: { imports: ['sbe/rules'] },
  platform: { imports: ['platform/timers'] },
  'platform/timers': { imports: [], access: 'globals' },
  'platform/paths': { imports: [], access: 'globals' },
  'platform/traits': { imports: [], access: 'globals' },
  'platform/options': { imports: ['platform'] },
  'platform/guard': { imports: ['platform'], access: 'globals' },
  'platform/native': { imports: ['platform', 'platform/timers'], access: 'node', folders: 'windows' },
  'platform/simulated': { imports: ['platform'] },
  agrona: {
    imports: ['sbe', 'platform', 'platform/paths'],
    folders: 'buffers time counters errors options agents files security',
  },
  protocol: { imports: ['sbe', 'platform', 'agrona'], folders: 'status frames commands security' },
  events: { imports: ['sbe', 'platform', 'agrona', 'protocol'] },
  client: { imports: BASE },
  driver: {
    imports: BASE,
    folders:
      'counters congestion-control media loss-injection channel names logs flow-control streams streams/image streams/network receiver sender clients conductor',
  },
  'archive/codecs': { imports: ['sbe'] },
  'archive/mark-codecs': { imports: ['sbe'] },
  'archive/client': { imports: ARCHIVE_CLIENT, folders: 'persistent' },
  'archive/server': {
    imports: [...ARCHIVE_CLIENT, 'archive/mark-codecs', 'archive/client'],
    folders: 'segments catalog sessions recording replay administration replication control',
  },
  'archive/tool': { imports: [...BASE, 'archive/codecs', 'archive/mark-codecs', 'archive/server'] },
  'cluster/codecs': { imports: ['sbe'] },
  'cluster/mark-codecs': { imports: ['sbe'] },
  'cluster/node-state-codecs': { imports: ['sbe'] },
  'cluster/files': { imports: CLUSTER_FILES },
  'cluster/protocol': { imports: CLUSTER_PROTOCOL },
  'cluster/client': { imports: [...BASE, 'client', 'cluster/codecs', 'cluster/protocol'] },
  'cluster/service': {
    imports: [...CLUSTER, 'platform/guard'],
    folders: 'api consensus-module times logging state comparison log snapshots replay',
  },
  'cluster/standby': { imports: [...CLUSTER, 'cluster/consensus', 'cluster/purge', 'cluster/admin'] },
  'cluster/admin': { imports: CLUSTER },
  'cluster/purge': { imports: CLUSTER },
  'cluster/consensus': {
    imports: [...CLUSTER, 'cluster/purge', 'cluster/admin'],
    folders: 'core member services log clients extension replicated snapshots peers handlers actions start sides',
  },
  'cluster/tool': { imports: [...CLUSTER, 'cluster/purge', 'cluster/admin'] },
  threads: {
    imports: ['platform', 'platform/guard', 'platform/traits', 'agrona', 'platform/native', 'cluster/service'],
    access: 'node',
  },
  replay: { imports: [...BASE, 'client', 'archive/server', 'cluster/codecs', 'cluster/files', 'cluster/service'] },
  'replay/worker': { imports: REPLAY_TOOL, access: 'node' },
  'replay/determinism': {
    imports: [...REPLAY_TOOL, 'archive/server', 'client', 'cluster/codecs', 'cluster/files', 'kit/codecs'],
  },
  observe: {
    imports: [
      'platform',
      'platform/traits',
      'agrona',
      'protocol',
      'archive/client',
      'archive/server',
      'cluster/files',
      'cluster/protocol',
    ],
    folders: 'explain',
  },
  'console/view': { imports: ['observe'] },
  'console/page': { imports: ['observe', 'console/view'], access: 'globals', libraries: ['preact', 'uplot'] },
  console: { imports: ['agrona', 'observe', 'console/view'], access: 'node' },
  cluster: { imports: ['cluster/client', 'cluster/service', 'cluster/consensus', 'cluster/files', 'cluster/tool'] },
  // A program that only defines a service loads nothing but this.
  'kit/definition': { imports: ['platform', 'platform/options'] },
  'kit/encoding': { imports: KIT_BASE },
  'kit/table': { imports: [...KIT_BASE, 'platform/guard', 'kit/encoding'] },
  'kit/state': { imports: [...KIT_BASE, 'kit/encoding', 'kit/table'] },
  'kit/code/release': {
    imports: [...KIT_BASE, 'platform/guard', 'threads', 'kit/table'],
    access: 'node',
    libraries: ['@stdlib', 'acorn'],
  },
  'kit/code/definition': { imports: [...KIT_BASE, 'kit/encoding'] },
  'kit/codecs': { imports: ['sbe'] },
  'kit/host': {
    imports: [...KIT, 'platform/guard', 'protocol', 'cluster/protocol', 'cluster/files'],
    folders: 'machine leader divergence switch statistics',
  },
  'kit/tracing': { imports: ['platform', 'kit/definition', 'kit/encoding'] },
  'kit/client': { imports: [...KIT, 'kit/tracing'] },
  'kit/transfer': { imports: ['platform/traits', ...KIT_BASE, 'kit/encoding', 'kit/table', 'kit/host', 'kit/wire'] },
  'kit/sql': {
    imports: ['platform', 'agrona', 'threads', 'kit/table', 'kit/wire'],
    access: 'globals',
    libraries: ['@sqlite.org'],
  },
  'kit/history': {
    imports: [
      ...KIT,
      'kit/transfer',
      'kit/sql',
      'cluster/codecs',
      'cluster/files',
      'cluster/protocol',
      'observe',
      'platform/guard',
      'platform/native',
      'threads',
      'replay',
      'kit/host',
      'kit/code/release',
    ],
  },
  'kit/wire': { imports: ['platform', 'kit/definition'] },
  'kit/remote': {
    imports: ['platform', 'kit/definition', 'kit/encoding', 'kit/wire'],
    access: 'globals',
  },
  'kit/react': { imports: ['kit/definition', 'kit/wire'], access: 'globals', libraries: ['react'] },
  'kit/http': {
    imports: ['platform', 'kit/definition', 'kit/encoding', 'kit/tracing', 'kit/wire'],
    access: 'globals',
    libraries: ['jose', 'ws'],
  },
  'kit/projection': { imports: ['platform', 'kit/definition'], access: 'globals' },
  'kit/testing': {
    imports: [...KIT, 'platform/guard', 'simulation', 'simulation/test-log', 'replay', 'kit/host', 'kit/client'],
  },
  kit: {
    imports: [
      ...KIT,
      'protocol',
      'cluster/files',
      'cluster/protocol',
      'launch',
      'platform/guard',
      'kit/code/release',
      'kit/host',
      'kit/client',
      'kit/projection',
    ],
    folders: 'connection member standby',
  },
  launch: { imports: 'all', folders: 'loop thread member connection', access: 'node' },
  operations: {
    imports: 'all',
    folders: 'backup store continuous',
    access: 'node',
    libraries: ['acorn', 'age-encryption', 'aws4fetch', 'esbuild', 'modern-tar'],
  },
  'operations/temporary': { imports: ['platform', 'agrona', 'platform/native'], access: 'node' },
  deployment: {
    imports: 'all',
    folders: 'artifact tasks machines kubernetes',
    access: 'node',
    libraries: ['acorn', 'ignore', 'modern-tar'],
  },
  dev: { imports: 'all', access: 'node', libraries: ['esbuild'] },
  'simulation/test-log': { imports: ['platform', 'agrona'], access: 'globals' },
  simulation: { imports: 'all', folders: 'testing' },
  cli: {
    imports: 'all',
    folders: 'output doctor streams components deployment targets cluster service transfer',
    access: 'node',
    libraries: ['csv-parse'],
  },
  entries: { imports: ['sbe', 'cluster/codecs'] },
  '': { imports: 'all', access: 'node' },
};

/** Access to the outside world that only a `Platform` may have. */
const WORLD =
  /(?<![\w-])(Date\.now|new Date\(\)|Math\.random|performance\.now|setTimeout|setInterval|setImmediate|queueMicrotask|process\.(?!arch)|Buffer\.|console\.|crypto\.)/;

/** Imports that `MODULES` does not allow, and code that bypasses `Platform`. */
export function layerViolations(files: readonly SourceFile[]): string[] {
  const paths = new Set(files.map(({ path }) => path));
  return files.flatMap(({ path, text }) => {
    const { module, layer } = locate(path);
    if (layer === -1) {
      return [`${path}: add its folder to MODULES in scripts/check/layers.ts`];
    }
    const global = module.access === undefined ? WORLD.exec(withoutComments(text))?.[0] : undefined;
    return importsOf(text)
      .map((specifier) => importViolation(path, specifier, paths))
      .concat(global && `'${global}' bypasses the Platform; use its equivalent`)
      .flatMap((violation) => (violation === undefined ? [] : `${path}: ${violation}`));
  });
}

function importViolation(path: string, specifier: string, paths: ReadonlySet<string>): string | undefined {
  const { name, module, layer = Infinity } = locate(path);
  if (!specifier.startsWith('.')) {
    const isAllowed = specifier.startsWith('node:')
      ? module.access === 'node'
      : module.libraries?.includes(specifier.split('/')[0]!);
    return isAllowed ? undefined : `${name} may not import '${specifier}'`;
  }
  const targetPath = join(dirname(path), specifier);
  const target = locate(targetPath);
  if (target.name === name) {
    return (target.layer ?? 0) > layer ? `imports ${targetPath}, which is in a higher layer` : undefined;
  }
  const entry = join(target.name, paths.has(`${target.name}/internal.ts`) ? 'internal.ts' : 'mod.ts');
  if (targetPath !== entry) {
    return `imports ${targetPath}; import ${entry}`;
  }
  const isAllowed = target.name !== '' && (module.imports === 'all' || module.imports.includes(target.name));
  return isAllowed ? undefined : `${name} may not import ${entry}`;
}

/** A file's module, and the layer of its folder: undefined at the top of the module, -1 if the folder is not listed. */
function locate(path: string): { name: string; module: Module; layer: number | undefined } {
  const parts = path.split('/').slice(0, -1);
  const depth = [3, 2, 1, 0].find((length) => Object.hasOwn(MODULES, parts.slice(0, length).join('/')));
  const name = parts.slice(0, depth).join('/');
  const module = MODULES[name]!;
  const folder = parts.slice(depth).join('/');
  return { name, module, layer: folder === '' ? undefined : (module.folders ?? '').split(' ').indexOf(folder) };
}
