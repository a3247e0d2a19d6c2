import { existsSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { importedPath, importsOf, typescriptFiles, withoutComments } from './imports.ts';

const BASE = ['sbe', 'platform', 'agrona', 'protocol', 'events'];
const ARCHIVE_CLIENT = [...BASE, 'client', 'archive/codecs'];
const CLUSTER_FILES = [...BASE, 'cluster/codecs', 'cluster/mark-codecs', 'cluster/node-state-codecs'];
const CLUSTER_PROTOCOL = [...CLUSTER_FILES, 'cluster/files', 'client'];
const CLUSTER = [...CLUSTER_PROTOCOL, 'cluster/protocol', 'archive/client', 'archive/codecs'];
const KIT_BASE = ['platform', 'agrona', 'kit/definition'];
const KIT = [
  ...KIT_BASE,
  'sbe',
  'client',
  'cluster',
  'cluster/client',
  'cluster/service',
  'kit/encoding',
  'kit/state',
  'kit/codecs',
];

/** The modules that each module may import, each through one file (docs/internals/design.md, "Modules"). */
const ALLOWED: Record<string, readonly string[]> = {
  sbe: [],
  platform: ['platform/timers'],
  'platform/timers': [],
  'platform/guard': ['platform'],
  'platform/native': ['platform', 'platform/timers'],
  'platform/simulated': ['platform'],
  agrona: ['sbe', 'platform'],
  protocol: ['sbe', 'platform', 'agrona'],
  events: ['sbe', 'platform', 'agrona', 'protocol'],
  client: BASE,
  driver: BASE,
  'archive/codecs': ['sbe'],
  'archive/mark-codecs': ['sbe'],
  'archive/client': ARCHIVE_CLIENT,
  'archive/server': [...ARCHIVE_CLIENT, 'archive/mark-codecs', 'archive/client'],
  'archive/tool': [...BASE, 'archive/codecs', 'archive/mark-codecs', 'archive/server'],
  archive: ['archive/client', 'archive/server'],
  'cluster/codecs': ['sbe'],
  'cluster/mark-codecs': ['sbe'],
  'cluster/node-state-codecs': ['sbe'],
  'cluster/files': CLUSTER_FILES,
  'cluster/protocol': CLUSTER_PROTOCOL,
  'cluster/client': [...BASE, 'client', 'cluster/codecs', 'cluster/protocol'],
  'cluster/service': [...CLUSTER, 'platform/guard'],
  'cluster/standby': [...CLUSTER, 'cluster/consensus', 'cluster/purge'],
  'cluster/purge': CLUSTER,
  'cluster/consensus': [...CLUSTER, 'cluster/purge'],
  'cluster/tool': [...CLUSTER, 'cluster/purge'],
  threads: ['agrona', 'platform/native'],
  replay: [...BASE, 'client', 'archive/server', 'cluster/codecs', 'cluster/files', 'cluster/service'],
  observe: ['platform', 'agrona', 'protocol', 'archive/client', 'archive/server', 'cluster/files', 'cluster/protocol'],
  'console/view': ['observe'],
  'console/page': ['observe', 'console/view'],
  console: ['agrona', 'observe', 'console/view'],
  cluster: ['cluster/client', 'cluster/service', 'cluster/consensus', 'cluster/files', 'cluster/tool'],
  // A program that only defines a service loads nothing but this.
  'kit/definition': ['platform'],
  'kit/encoding': KIT_BASE,
  'kit/state': [...KIT_BASE, 'kit/encoding'],
  'kit/codecs': ['sbe'],
  'kit/host': [...KIT, 'platform/guard', 'protocol', 'cluster/protocol'],
  'kit/client': KIT,
  'kit/history': [
    ...KIT,
    'cluster/codecs',
    'cluster/files',
    'observe',
    'platform/native',
    'threads',
    'replay',
    'kit/host',
  ],
  'kit/http': ['platform', 'kit/definition', 'kit/encoding'],
  'kit/testing': [...KIT, 'platform/guard', 'simulation', 'kit/host', 'kit/client'],
  kit: [...KIT, 'protocol', 'cluster/files', 'launch', 'kit/host', 'kit/client'],
};

/** The only module that may import each library. */
const LIBRARIES: Record<string, string> = {
  preact: 'console/page',
  'preact/hooks': 'console/page',
  uplot: 'console/page',
  'uplot/dist/uPlot.min.css': 'console/page',
};

/** Folders that contain modules. */
const PARENTS = ['platform', 'archive', 'cluster', 'kit', 'console'];

/** Modules that may import every other module. */
const TOP = ['launch', 'operations', 'simulation', 'cli', ''];
const MAY_IMPORT_NODE = ['platform/native', 'threads', 'launch', 'console', 'cli', ''];
/** The guard names what it refuses, the page of the console runs in browsers alone, and HTTP is never simulated. */
const MAY_NAME_THE_WORLD = [...MAY_IMPORT_NODE, 'platform/guard', 'platform/timers', 'console/page', 'kit/http'];

/** Access to the outside world that only a `Platform` may have. */
const WORLD =
  /(?<![\w-])(Date\.now|new Date\(\)|Math\.random|performance\.now|setTimeout|setInterval|setImmediate|queueMicrotask|process\.(?!arch)|Buffer\.|console\.|crypto\.)/;

/** Layer violations, which are imports that the design does not allow, and code that bypasses `Platform`. */
export function findLayerViolations(root: string): string[] {
  const source = join(root, 'src');
  const violations: string[] = [];
  for (const file of typescriptFiles(source)) {
    const path = relative(source, file);
    const module = moduleOf(path);
    const text = readFileSync(file, 'utf8');
    for (const specifier of importsOf(text)) {
      const violation = importViolation(source, module, path, specifier);
      if (violation !== undefined) {
        violations.push(`src/${path}: layer violation: ${violation}`);
      }
    }
    if (!MAY_NAME_THE_WORLD.includes(module)) {
      const match = WORLD.exec(withoutComments(text));
      if (match !== null) {
        violations.push(`src/${path}: '${match[0]}' bypasses the Platform; use its equivalent`);
      }
    }
  }
  return violations;
}

function importViolation(source: string, module: string, path: string, specifier: string): string | undefined {
  if (specifier.startsWith('node:')) {
    return MAY_IMPORT_NODE.includes(module)
      ? undefined
      : `only platform/native, threads, launch, console and cli may import ${specifier}`;
  }
  if (!specifier.startsWith('.')) {
    return LIBRARIES[specifier] === module ? undefined : `${module} may not import '${specifier}'`;
  }
  const target = importedPath(path, specifier);
  const targetModule = moduleOf(target);
  if (targetModule === module) {
    return undefined;
  }
  const entry = existsSync(join(source, targetModule, 'internal.ts')) ? 'internal.ts' : 'mod.ts';
  if (!target.endsWith(`/${entry}`)) {
    return `imports ${target}; import the ${entry} of that module`;
  }
  if (TOP.includes(module)) {
    return undefined;
  }
  return (ALLOWED[module] ?? []).includes(targetModule)
    ? undefined
    : `${module} may not import ${targetModule || 'the package entry'}`;
}

/** The module of a path relative to src/; '' for the package's entry point. */
export function moduleOf(path: string): string {
  const parts = path.split(/[\\/]/);
  if (parts.length === 1) {
    return '';
  }
  return PARENTS.includes(parts[0]!) && parts.length > 2 ? `${parts[0]}/${parts[1]}` : parts[0]!;
}
