import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import { type Artifact, buildArtifact } from '../../../src/deployment/artifact/build-artifact.ts';
import type { ArtifactOptions } from '../../../src/deployment/artifact/options.ts';

/** Contents by paths from the project. An object is written as JSON, and '-> path' is a link. */
export type Files = Record<string, string | Uint8Array | object>;

export interface Unpacked extends Artifact {
  readonly folder: string;
  readonly paths: string[];
  /** Runs build/server.js, and returns its output. */
  start(): Promise<string>;
}

/** A CommonJS package, which by default exports its version. */
export function packageAt(
  folder: string,
  json: object = {},
  code = "exports.version = require('./package.json').version;",
): Files {
  const name = /(@[^/]+\/)?[^/]+$/.exec(folder)![0];
  return { [`${folder}/package.json`]: { name, version: '1.0.0', ...json }, [`${folder}/index.js`]: code };
}

/** A project in a temporary folder. For speed, a small aeron-ts is installed above it. */
export class TestProject {
  readonly reports: string[] = [];
  readonly parent: string = realpathSync(mkdtempSync(join(tmpdir(), 'aeron-artifact-')));
  readonly root: string = join(this.parent, 'repository', 'shop');

  constructor(test: TestContext, json: object = {}, files: Files = {}) {
    test.after(() => rmSync(this.parent, { recursive: true, force: true }));
    const exports = { '.': './build/dist/index.js', './kit': './build/dist/index.js' };
    this.write({
      '../node_modules/aeron-ts/package.json': { name: 'aeron-ts', type: 'module', exports },
      '../node_modules/aeron-ts/build/dist/index.js': 'export let serve, serveMember, connect;',
      'package.json': { name: 'shop', type: 'module', ...json },
      'build/server.js': '',
      ...files,
    });
  }

  write(files: Files): void {
    for (const [path, content] of Object.entries(files)) {
      const file = join(this.root, path);
      mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
      if (typeof content === 'string' && content.startsWith('-> ')) {
        symlinkSync(content.slice(3), file);
      } else {
        const isRaw = typeof content === 'string' || content instanceof Uint8Array;
        writeFileSync(file, isRaw ? content : JSON.stringify(content), { mode: 0o600 });
      }
    }
  }

  /** Sets PATH of this process until the test ends. */
  usePath(test: TestContext, path: string): void {
    const { PATH } = process.env;
    test.after(() => Object.assign(process.env, { PATH }));
    process.env['PATH'] = path;
  }

  read(path: string): Buffer {
    return readFileSync(join(this.root, path));
  }

  async sh(script: string, cwd = this.root): Promise<string> {
    const npm = { npm_config_audit: 'false', npm_config_update_notifier: 'false' };
    const env = { PATH: `${dirname(process.execPath)}:${process.env['PATH']}`, HOME: this.parent, ...npm };
    return (await promisify(execFile)('sh', ['-ec', script], { cwd, env })).stdout.trim();
  }

  async build(options: Partial<ArtifactOptions> = {}): Promise<Unpacked> {
    const artifact = await buildArtifact({
      root: this.root,
      target: 'production',
      commands: { member: ['node', 'build/server.js', '0'] },
      architectures: [process.arch],
      // Here, a load check that is not isolated would find the project's packages.
      directory: mkdtempSync(join(this.root, 'temporary-')),
      report: (text) => this.reports.push(text),
      ...options,
    });
    const folder = mkdtempSync(join(this.parent, 'server-'));
    const listing = await this.sh(`tar -xpzf ${artifact.archive}; find . ! -type d | cut -c 3-`, folder);
    return {
      ...artifact,
      folder,
      paths: listing.split('\n').sort(),
      start: () => this.sh('node build/server.js', folder),
    };
  }
}
