import assert from 'node:assert/strict';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { exportProblems, handwrittenDeprecations, readEntries } from '../../scripts/check/public-names.ts';
import { ROOT } from '../../scripts/run.ts';

function problemsOf(shown: string[], required: string[] = []): string[] {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'aeron-names-'));
  const files = {
    'package.json': JSON.stringify({
      exports: { './kit': { types: './mod.d.ts' }, './package.json': './package.json' },
    }),
    'mod.d.ts':
      "export * from './all.ts';\nexport { helper as tool } from './parts.ts';\nexport type { Limits, Base } from './parts.ts';",
    'all.d.ts':
      "import type { Base } from './parts.ts';\n" +
      "export interface Options extends Base { limits: import('./parts.ts').Limits }\n" +
      'export declare function serve(options: Options): void;',
    'parts.d.ts': 'export interface Base {}\nexport type Limits = number[];\nexport declare const helper: 1;',
  };
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(folder.path, name), text);
  }
  return exportProblems(readEntries(folder.path), new Set(shown), new Set(required)).map((text) => text.split(',')[0]!);
}

describe('the check of the public names', () => {
  it('accepts shown and required names, and the types of their signatures at any depth', () => {
    assert.deepEqual(problemsOf(['serve'], ['tool']), []);
  });

  it('reports an export without a reason, and the types that only its signature has', () => {
    assert.deepEqual(problemsOf(['serve']), ['aeron-ts/kit exports tool']);
    assert.deepEqual(
      problemsOf(['tool', 'Base']),
      ['Options', 'serve', 'Limits'].map((name) => `aeron-ts/kit exports ${name}`),
    );
  });

  it('reports a required name that no entry has', () => {
    assert.deepEqual(problemsOf(['serve', 'tool'], ['topic']), ['No entry exports topic']);
  });

  it('reports a deprecation unless it is generated', () => {
    const sources = [
      { path: 'line.ts', text: '/** @deprecated Write b. */\nexport const a = 1;' },
      { path: 'block.ts', text: 'class A {\n  /**\n   * Old.\n   * @deprecated\n   */\n  a() {}\n}' },
      { path: 'codec.ts', text: readFileSync(join(ROOT, 'src/cluster/codecs/join-cluster.ts'), 'utf8') },
    ];
    assert.match(sources[2]!.text, /@deprecated/);
    assert.deepEqual(
      handwrittenDeprecations(sources).map((text) => text.split(' ')[0]),
      ['line.ts', 'block.ts'],
    );
  });
});
