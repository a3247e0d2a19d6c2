import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ROOT, tool } from '../../scripts/run.ts';
import type { Module } from './by-schema.ts';

/** The compiler options of a typical new project. */
const OPTIONS = { strict: true, target: 'esnext', module: 'nodenext' };

/** An ordinary project outside this one that depends on aeron-ts and contains generated code. */
export class GeneratedProject {
  readonly folder = mkdtempSync(join(tmpdir(), 'aeron-sbe-'));

  constructor() {
    mkdirSync(join(this.folder, 'node_modules'));
    symlinkSync(ROOT, join(this.folder, 'node_modules', 'aeron-ts'));
    writeFileSync(join(this.folder, 'package.json'), '{"type":"module"}');
  }

  add(name: string, files: ReadonlyMap<string, string>): void {
    mkdirSync(join(this.folder, name), { recursive: true });
    for (const [file, content] of files) {
      writeFileSync(join(this.folder, name, file), content);
    }
  }

  /** Compiles everything at once. Returns the first error of each folder that has one. */
  compile(options: Record<string, unknown> = {}): Map<string, string> {
    const compilerOptions = { ...OPTIONS, rootDir: '.', outDir: 'built', ...options };
    writeFileSync(join(this.folder, 'tsconfig.json'), JSON.stringify({ compilerOptions, exclude: ['built'] }));
    const { stdout } = spawnSync(tool('tsc'), ['-p', this.folder, '--pretty', 'false'], {
      cwd: this.folder,
      encoding: 'utf8',
      maxBuffer: 2 ** 28,
    });
    const complaints = new Map<string, string>();
    for (const line of stdout.split('\n').filter((one) => one.includes('error TS'))) {
      const name = /^([^/(]+)\//.exec(line)?.[1];
      assert.ok(name !== undefined, line);
      complaints.set(name, complaints.get(name) ?? line);
    }
    return complaints;
  }

  async load(name: string, file = 'mod'): Promise<Module> {
    return (await import(pathToFileURL(join(this.folder, 'built', name, `${file}.js`)).href)) as Module;
  }

  remove(): void {
    rmSync(this.folder, { recursive: true });
  }
}
