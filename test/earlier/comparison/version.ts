import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Worker } from 'node:worker_threads';
import { build, type PluginBuild } from 'esbuild';
import { ROOT } from '../../../scripts/run.ts';
import { codeOf } from './outcomes.ts';
import type { Answer, Job } from './version-worker.ts';

/** By their sources, which are often the same for several versions. */
const bundles = new Map<string, Promise<string>>();

/** A project that has one version of the package installed. */
export class Version {
  readonly #project = mkdtempSync(join(tmpdir(), 'aeron-comparison-'));
  /** The module with the generator of codecs. */
  readonly #generator: string;
  readonly #worker: Worker;

  /** @param dist that of the previous release; by default, this is the current code */
  constructor(dist?: string) {
    const project = this.#project;
    cpSync(join(ROOT, 'test/earlier/comparison/project'), project, { recursive: true });
    // Otherwise, a package.json of aeron-ts above the temporary folder would resolve its own name.
    writeFileSync(join(project, 'package.json'), '{}');
    cpSync(join(project, 'library.mjs'), join(project, 'node_modules/library/index.mjs'));
    if (dist === undefined) {
      installModules(join(project, 'node_modules/aeron-ts'));
    } else {
      symlinkSync(join(dist, '..', '..'), join(project, 'node_modules/aeron-ts'));
    }
    symlinkSync(join(ROOT, 'node_modules/zod'), join(project, 'node_modules/zod'));
    this.#generator = dist === undefined ? join(ROOT, 'build/src/sbe/mod.js') : join(dist, 'sbe.js');
    this.#worker = new Worker(new URL('./version-worker.js', import.meta.url), { workerData: { project } });
  }

  async run(job: Job): Promise<Answer> {
    this.#worker.postMessage(job);
    return (await once(this.#worker, 'message'))[0];
  }

  /** Returns source code that declares `codecs`, or that throws what the generator has thrown. */
  async generate(schema: string): Promise<string> {
    const { generateTypeScript, parseSchema } = await import(pathToFileURL(this.#generator).href);
    try {
      const files: Map<string, string> = generateTypeScript(parseSchema(schema), { importEnding: '.ts' });
      const key = [...files].join();
      return bundles.get(key) ?? bundles.set(key, bundle(files)).get(key)!;
    } catch (error) {
      return `throw Object.assign(new Error(${JSON.stringify(String(error))}), { code: '${codeOf(error)}' });`;
    }
  }

  async close(): Promise<void> {
    await this.#worker.terminate();
    rmSync(this.#project, { recursive: true });
  }
}

/** Installs the current code without its bundle, which exports neither `ServiceReplay` nor the buffers of the driver. */
function installModules(folder: string): void {
  const manifest: { exports: Record<string, { types?: string }> } = JSON.parse(
    readFileSync(join(ROOT, 'package.json'), 'utf8'),
  );
  const exports = {
    ...Object.fromEntries(
      Object.entries(manifest.exports).map(([entry, { types }]) => [entry, types?.replace('.d.ts', '.js')]),
    ),
    './agrona': './build/src/agrona/internal.js',
    './cluster/service': './build/src/cluster/service/mod.js',
  };
  mkdirSync(folder);
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ exports }));
  symlinkSync(join(ROOT, 'build'), join(folder, 'build'));
}

async function bundle(files: ReadonlyMap<string, string>): Promise<string> {
  const setup = ({ onResolve, onLoad }: PluginBuild) => {
    onResolve({ filter: /^\./ }, ({ path }) => ({ path: basename(path), namespace: 'generated' }));
    onLoad({ filter: /./ }, ({ path }) => ({ contents: files.get(path)!, loader: 'ts' }));
  };
  const contents = `import * as flyweights from './mod.ts'; import { encode, dispatch } from './messages.ts';
    export const codecs = { ...flyweights, encode, dispatch };`;
  const plugins = [{ name: 'generated', setup }];
  const { outputFiles } = await build({
    stdin: { contents },
    bundle: true,
    write: false,
    format: 'esm',
    external: ['aeron-ts'],
    plugins,
  });
  return outputFiles[0]!.text;
}
