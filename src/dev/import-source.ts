import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Plugin } from 'esbuild';
import { withSlashes } from '../agrona/internal.ts';
import { packageRootOf, runEsbuild } from '../operations/internal.ts';
import type { DevProject } from './project.ts';

const META = 'aeron-import-meta';
/** JavaScript that finds other files at run time, which it cannot do from a bundle. */
const NEEDS_ITS_PLACE =
  /\b(require\s*[(.]|__dirname|__filename|import\.meta\.resolve|import\s*\((?!\s*(['"])[^'"]*\2\s*[,)]))/;
const META_FIELDS = ['url', 'filename', 'dirname'];

/**
 * Bundles a module next to the service from its TypeScript source.
 * @param wanted a module that exports none of these is some other program of the project, and counts as missing
 * @param unbundled the folders of the workspace packages that are left to Node.js
 * @returns '' if it is missing
 */
export async function bundleSource(
  project: DevProject,
  name: string,
  wanted: readonly string[],
  onFile: (path: string) => void,
  unbundled: ReadonlySet<string> = new Set(),
): Promise<string> {
  const entry = project.findModule(name, onFile);
  if (entry === undefined) {
    return '';
  }
  const found = new Set(unbundled);
  const inspect = (path: string) => {
    onFile(path);
    if (isJavaScript(path) && NEEDS_ITS_PLACE.test(readFileSync(path, 'utf8'))) {
      found.add(packageRootOf(dirname(path)) ?? project.root);
    }
  };
  const build = runEsbuild(project.root, inspect, {
    entryPoints: [entry],
    outdir: project.moduleDirectory,
    format: 'esm',
    platform: 'node',
    target: `node${process.versions.node}`,
    // Resolves packages as Node.js does.
    conditions: [],
    mainFields: ['main'],
    define: Object.fromEntries(META_FIELDS.map((field) => [`import.meta.${field}`, `__importMeta.${field}`])),
    plugins: [ownImportMeta, externalPackages(unbundled)],
    sourcemap: 'inline',
    metafile: true,
  });
  await Promise.allSettled([build]);
  if (found.size > unbundled.size) {
    return bundleSource(project, name, wanted, onFile, found);
  }
  const { outputFiles, metafile } = await build;
  const isWanted = Object.values(metafile!.outputs).some(({ exports }) =>
    wanted.some((each) => exports.includes(each)),
  );
  return isWanted ? outputFiles[0]!.text : '';
}

/** Imports a result of `bundleSource`. Unchanged code gives the same instance. */
export async function importBundle<Exports>(project: DevProject, code: string): Promise<Exports | undefined> {
  if (code === '') {
    return undefined;
  }
  const path = join(project.moduleDirectory, `${createHash('sha256').update(code).digest('hex')}.mjs`);
  writeFileSync(path, code);
  process.setSourceMapsEnabled(true);
  return import(pathToFileURL(path).href);
}

/** Gives each bundled file its own location. The import is appended, so that positions stay as they are. */
const ownImportMeta: Plugin = {
  name: META,
  setup(build) {
    build.onLoad({ filter: /\.m?[jt]sx?$/, namespace: 'file' }, ({ path }) => {
      const source = readFileSync(path, 'utf8');
      return /\bimport\s*\.\s*meta\b/.test(source)
        ? { contents: `${source}\n;import __importMeta from '${META}';`, loader: 'default' }
        : undefined;
    });
    build.onResolve({ filter: new RegExp(`^${META}$`) }, ({ importer }) => ({ path: importer, namespace: META }));
    build.onLoad({ filter: /./, namespace: META }, ({ path }) => ({
      contents: `export default ${JSON.stringify({ url: pathToFileURL(path), filename: path, dirname: dirname(path) })}`,
    }));
  },
};

/** Leaves installed packages to Node.js, and bundles those of the workspace, so that they can be TypeScript and reload. */
const externalPackages = (unbundled: ReadonlySet<string>): Plugin => ({
  name: 'external-packages',
  setup(build) {
    build.onResolve({ filter: /^[^./]/ }, async ({ path, kind, importer, resolveDir, pluginData }) => {
      if (pluginData === externalPackages || isAbsolute(path)) {
        return undefined;
      }
      if (/^(aeron-ts(\/|$)|\w+:)/.test(path)) {
        return { path, external: true };
      }
      const found = await build.resolve(path, { kind, importer, resolveDir, pluginData: externalPackages });
      if (found.errors.length > 0 || found.external) {
        return kind === 'import-statement' ? undefined : { path, external: true };
      }
      const root = packageRootOf(dirname(found.path)) ?? '';
      const isExternal =
        withSlashes(found.path).includes('/node_modules/') ||
        (isJavaScript(found.path) && unbundled.has(root) && root !== packageRootOf(resolveDir));
      // The bundle lies elsewhere than its importers, and may not see their packages.
      return isExternal ? { path: pathToFileURL(found.path).href, external: true } : undefined;
    });
  },
});

function isJavaScript(path: string): boolean {
  return /\.[cm]?js$/.test(path);
}
