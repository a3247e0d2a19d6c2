import { execFileSync, spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ROOT, tool } from '../../scripts/run.ts';

export const PACKAGE = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
  readonly exports: Readonly<Record<string, string | Readonly<Record<string, string>>>>;
  readonly bin: { readonly aeron: string };
  readonly dependencies: Readonly<Record<string, string>>;
  readonly name: string;
  readonly version: string;
};

/** A project in which the package is installed, and nothing else except types and a compiler. */
export class PackedProject {
  readonly directory = mkdtempSync(join(tmpdir(), 'aeron-package-'));
  /** Directory of the package in the project. */
  readonly folder = join(this.directory, 'node_modules', PACKAGE.name);

  /** Creates what npm install creates from the tarball and its dependencies. */
  constructor() {
    const tarball = process.env['PACKED_TARBALL'] ?? join(this.directory, 'package.tgz');
    if (!existsSync(tarball)) {
      execFileSync('npm', ['pack', '--silent', '--ignore-scripts', '--pack-destination', this.directory], {
        cwd: ROOT,
      });
      renameSync(join(this.directory, `${PACKAGE.name}-${PACKAGE.version}.tgz`), tarball);
    }
    mkdirSync(this.folder, { recursive: true });
    execFileSync('tar', ['-xzf', tarball, '--strip-components=1', '-C', this.folder]);
    for (const dependency of [...Object.keys(PACKAGE.dependencies), '@koromix', '@types', 'undici-types']) {
      const link = join(this.directory, 'node_modules', dependency);
      mkdirSync(dirname(link), { recursive: true });
      symlinkSync(join(ROOT, 'node_modules', dependency), link);
    }
    writeFileSync(join(this.directory, 'package.json'), '{ "type": "module" }');
  }

  /** Checks types with the options that install.md gives, and returns the compiler's output, which is empty on success. */
  checkTypes(include: string, options: Readonly<Record<string, unknown>> = {}): string {
    const [, config] = /^```json\n(.*?)^```/ms.exec(readFileSync(join(ROOT, 'docs/start/install.md'), 'utf8'))!;
    const compilerOptions = { ...JSON.parse(config!).compilerOptions, ...options };
    writeFileSync(join(this.directory, 'tsconfig.json'), JSON.stringify({ compilerOptions, include: [include] }));
    const { status, stdout } = spawnSync(tool('tsc'), ['-p', this.directory], { encoding: 'utf8' });
    return status === 0 ? '' : stdout || `tsc ended with ${status}`;
  }

  remove(): void {
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 10, retryDelay: 20 });
  }
}
