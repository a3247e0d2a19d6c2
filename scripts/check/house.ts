import { readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { codesNotInTable, unusedCodes } from './error-codes.ts';
import { cyclesOf, importedPath, importsOf, typescriptFiles } from './imports.ts';
import { moduleOf } from './layers.ts';
import { unreadOptions } from './unread-options.ts';

/** The folders of each module, the lowest layer first. A folder may not import from those after it. */
const FOLDERS: Readonly<Record<string, readonly string[]>> = {
  agrona: ['buffers', 'time', 'counters', 'errors', 'options', 'agents', 'files', 'security'],
  'archive/server': [
    'segments',
    'catalog',
    'sessions',
    'recording',
    'replay',
    'administration',
    'replication',
    'control',
  ],
  cli: ['doctor'],
  'cluster/consensus': [
    'core',
    'member',
    'services',
    'log',
    'clients',
    'replicated',
    'snapshots',
    'peers',
    'handlers',
    'actions',
    'start',
    'sides',
  ],
  'cluster/service': ['api', 'consensus-module', 'times', 'state', 'log', 'snapshots'],
  driver: [
    'counters',
    'congestion-control',
    'media',
    'loss-injection',
    'channel',
    'logs',
    'flow-control',
    'streams',
    'streams/image',
    'streams/network',
    'receiver',
    'sender',
    'clients',
    'conductor',
  ],
  'kit/host': ['machine', 'leader', 'divergence', 'upgrade', 'statistics'],
  launch: ['loop', 'thread', 'determinism', 'copy'],
  observe: ['explain'],
  operations: ['backup'],
  protocol: ['status', 'frames', 'commands'],
  simulation: ['transport', 'archive', 'cluster', 'standby'],
};

/** A rule about imports within a module, or about names and words. `places` lists what breaks it. */
export interface HouseRule {
  readonly name: string;
  readonly places: readonly string[];
}

/** @throws Error when a module has a folder that `FOLDERS` does not name */
export function houseRules(root: string): HouseRule[] {
  const source = join(root, 'src');
  const files = typescriptFiles(source).map((file) => ({
    path: relative(source, file),
    text: readFileSync(file, 'utf8'),
  }));
  const imports = new Map(files.map(({ path, text }) => [path, importsInModule(path, text)]));
  return [
    { name: 'import cycles within modules', places: cyclesOf(imports).map((cycle) => cycle.join(', ')) },
    { name: 'layer violations between the folders of modules', places: layerViolations(imports) },
    { name: 'error codes that are not in the table', places: codesNotInTable(files) },
    { name: 'error codes that nobody uses', places: unusedCodes(files) },
    { name: 'options that nothing reads', places: unreadOptions(files) },
  ];
}

function importsInModule(path: string, text: string): Set<string> {
  const targets = importsOf(text)
    .filter((specifier) => specifier.startsWith('.'))
    .map((specifier) => importedPath(path, specifier));
  return new Set(targets.filter((target) => moduleOf(target) === moduleOf(path)));
}

function layerViolations(imports: ReadonlyMap<string, ReadonlySet<string>>): string[] {
  return [...imports].flatMap(([path, targets]) => {
    const layer = layerOf(path);
    return [...targets]
      .filter((target) => layer !== undefined && (layerOf(target) ?? layer) > layer)
      .map((target) => `${path} imports ${target}`);
  });
}

/** The index of a file's folder in `FOLDERS`; undefined for files in the folder of the module itself. */
function layerOf(path: string): number | undefined {
  const module = moduleOf(path);
  const folder = dirname(path).slice(module.length + 1);
  if (folder === '') {
    return undefined;
  }
  const layer = (FOLDERS[module] ?? []).indexOf(folder);
  if (layer < 0) {
    throw new Error(
      `src/${module} has a folder ${folder} that scripts/check/house.ts does not name: add it to FOLDERS`,
    );
  }
  return layer;
}
