import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT, tool } from '../../scripts/run.ts';
import { type CodeBlock, codeBlocksOf } from '../../scripts/site/code-blocks.ts';
import { manualPages } from '../../scripts/site/site-pages.ts';
import { generateTypeScript, parseSchema } from '../../src/sbe/mod.ts';

const PAGES = ['README.md', ...manualPages()];

// The build compiles what is quoted, and test/package/package.test.ts the whole programs.
describe('The blocks of TypeScript in README.md and docs/', () => {
  it('compile, if they are fragments, with what scripts/site/surroundings.ts declares for them', (t) => {
    // In the project, 'aeron-ts' is the package itself.
    const folder = mkdtempSync(join(ROOT, 'build', 'code-blocks-'));
    t.after(() => rmSync(folder, { recursive: true, force: true }));
    for (const page of PAGES) {
      for (const block of codeBlocksOf(page).filter(({ kind }) => kind === 'fragment')) {
        writeFileSync(join(folder, `${page.replaceAll('/', '-')}-line-${block.line}.ts`), moduleOf(block));
      }
    }
    writeFileSync(join(folder, 'wrong.ts'), "export { defineServant } from 'aeron-ts/kit';");
    writeCodecsOfCar(join(folder, 'codecs'));
    const compilerOptions = { module: 'nodenext', target: 'esnext', types: ['node'], strict: true, noEmit: true };
    writeFileSync(
      join(folder, 'tsconfig.json'),
      JSON.stringify({ compilerOptions: { ...compilerOptions, skipLibCheck: true, allowImportingTsExtensions: true } }),
    );
    const { stdout } = spawnSync(tool('tsc'), [], { cwd: folder, encoding: 'utf8' });
    const errors = stdout.trim().split(/\n(?! )/);
    const isPlanted = (error: string) => error.startsWith('wrong.ts');
    assert.deepEqual(
      errors.filter((error) => !isPlanted(error)),
      [],
    );
    assert(errors.some(isPlanted), 'the compiler has not checked the types');
  });

  it('are all marked as `ts`, and begin their lines, so that none is left out', () => {
    const others = PAGES.filter((page) =>
      /^(?:[ >]+```ts|[ >]*```(?:ts.|typescript))/m.test(readFileSync(join(ROOT, page), 'utf8')),
    );
    assert.deepEqual(others, []);
  });
});

/** A body that a page leaves out, `{ ... }`, is an empty one. */
function moduleOf({ before, code, after, folder }: CodeBlock): string {
  const imports = folder === undefined ? '.' : join(ROOT, 'build', folder);
  return before + code.replaceAll('{ ... }', '{}').replaceAll("from './", `from '${imports}/`) + after;
}

/** Writes what docs/aeron/sbe.md imports. */
function writeCodecsOfCar(folder: string): void {
  mkdirSync(folder);
  const schema = parseSchema(readFileSync(join(ROOT, 'test/sbe/schemas/car.xml'), 'utf8'));
  for (const [name, text] of generateTypeScript(schema, { importEnding: '.ts' })) {
    writeFileSync(join(folder, name), text);
  }
}
