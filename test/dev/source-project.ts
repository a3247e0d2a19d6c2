import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ROOT } from '../../scripts/run.ts';

/** A temporary project with aeron-ts and some libraries installed. */
export class SourceProject implements Disposable {
  readonly directory = mkdtempSync(join(tmpdir(), 'aeron project '));

  constructor(files: Readonly<Record<string, string>>, packages: readonly string[] = []) {
    mkdirSync(this.pathOf('node_modules'));
    symlinkSync(ROOT, this.pathOf('node_modules/aeron-ts'));
    for (const name of ['zod', 'lodash', 'arktype', 'dayjs', 'luxon', 'croner', 'debug', ...packages]) {
      symlinkSync(join(ROOT, 'node_modules', name), this.pathOf(`node_modules/${name}`));
    }
    for (const [file, text] of Object.entries({ 'package.json': '{ "type": "module" }', ...files })) {
      this.write(file, text);
    }
  }

  pathOf(file: string): string {
    return join(this.directory, file);
  }

  /** Saves atomically, as many editors do. */
  write(file: string, text: string): void {
    mkdirSync(dirname(this.pathOf(file)), { recursive: true });
    writeFileSync(this.pathOf('saving'), text);
    renameSync(this.pathOf('saving'), this.pathOf(file));
  }

  /** Replaces all occurrences of each key with its value, in one save. */
  edit(file: string, replacements: Readonly<Record<string, string>>): void {
    let text = readFileSync(this.pathOf(file), 'utf8');
    for (const [before, after] of Object.entries(replacements)) {
      assert(text.includes(before), `${file} does not contain ${before}`);
      text = text.replaceAll(before, after);
    }
    this.write(file, text);
  }

  [Symbol.dispose](): void {
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 10 });
  }
}
