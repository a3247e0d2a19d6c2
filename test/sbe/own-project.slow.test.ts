import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';
import { GeneratedProject } from './generated-project.ts';
import { schemaText } from './refused-schemas.ts';

const CAR = join(ROOT, 'test/sbe/schemas/car.xml');
const STRICTEST = {
  ...{ noUnusedLocals: true, noUnusedParameters: true, noImplicitReturns: true, noImplicitOverride: true },
  ...{ noUncheckedIndexedAccess: true, exactOptionalPropertyTypes: true, noPropertyAccessFromIndexSignature: true },
  ...{ isolatedModules: true, verbatimModuleSyntax: true, erasableSyntaxOnly: true },
};

describe('aeron sbe in another project', () => {
  const project = new GeneratedProject();
  after(() => project.remove());

  const aeronSbe = (...words: readonly string[]) =>
    spawnSync(process.execPath, [join(ROOT, 'build', AERON_MAIN), 'sbe', ...words], {
      cwd: project.folder,
      encoding: 'utf8',
    });
  const schema = (name: string, text: string) => {
    writeFileSync(join(project.folder, name), text);
    return name;
  };

  it('generates code that compiles with nodenext and for bundlers, with the strictest options', () => {
    writeFileSync(join(project.folder, 'tsconfig.json'), '{\n  // "allowImportingTsExtensions": true\n}');
    assert.equal(aeronSbe(CAR, 'car').stdout, '4 files written to car\n');
    assert.deepEqual(project.compile(STRICTEST), new Map());
    assert.deepEqual(project.compile({ ...STRICTEST, module: 'esnext', moduleResolution: 'bundler' }), new Map());
  });

  it('generates code that Node.js runs directly, unless tsconfig.json refuses that and no flag asks for it', () => {
    const runs = (...flags: string[]) => {
      assert.equal(aeronSbe(...flags, CAR, 'car').status, 0);
      return spawnSync(process.execPath, ['car/messages.ts'], { cwd: project.folder }).status === 0;
    };
    assert.deepEqual([runs(), runs('--ts-imports')], [false, true]);
    assert.deepEqual(project.compile({ ...STRICTEST, allowImportingTsExtensions: true, noEmit: true }), new Map());
    assert(runs());
    rmSync(join(project.folder, 'tsconfig.json'));
    assert(runs());
  });

  it('reads a schema in the encoding that it declares, or in UTF-8, and refuses other bytes', () => {
    const text = (declared: string) =>
      `<?xml version="1.0" encoding="${declared}"?>${schemaText('', '<message name="Tea" id="1" description="Café – €2"/>')}`;
    const ofWindows = (declared: string) =>
      Buffer.from(text(declared).replace('–', '\x96').replace('€', '\x80'), 'latin1');
    const forms: Readonly<Record<string, Uint8Array>> = {
      'utf8.xml': Buffer.from(text('UTF-8')),
      'marked.xml': Buffer.from(`\ufeff${text('UTF-8')}`),
      'saved-again.xml': Buffer.from(text('UTF-16')),
      'windows.xml': ofWindows('windows-1252'),
      'latin.xml': ofWindows('ISO-8859-1'),
    };
    for (const [name, content] of Object.entries(forms)) {
      writeFileSync(join(project.folder, name), content);
      assert.equal(aeronSbe(name, 'tea').stderr, '');
      assert.match(readFileSync(join(project.folder, 'tea/tea.ts'), 'utf8'), /Café – €2/, name);
    }
    for (const content of [ofWindows('UTF-8'), Buffer.from(`\ufeff${text('UTF-16')}`, 'utf16le')]) {
      writeFileSync(join(project.folder, 'other.xml'), content);
      assert.match(
        aeronSbe('other.xml', 'tea').stderr,
        /cannot read other\.xml: it is not UTF-8 text\. Save it as UTF-8/,
      );
    }
    const { status, stderr } = aeronSbe(schema('unknown.xml', text('EBCDIC')), 'tea');
    assert.equal(status, 1);
    assert.match(stderr, /^aeron sbe: cannot read unknown\.xml: .*EBCDIC.*\n$/);
  });

  it('reports the error in a schema, and writes nothing', () => {
    const wrong = schema('wrong.xml', schemaText('', '<message name="../../escaped" id="1"/>'));
    const { status, stderr } = aeronSbe(wrong, 'deep/er');
    assert.equal(status, 1);
    assert.match(stderr, /^aeron sbe: wrong\.xml: line 4: '\.\.\/\.\.\/escaped' is not a valid name: .*\n$/);
    assert.deepEqual(readdirSync(project.folder).includes('deep'), false);
  });

  it('includes only regular files', () => {
    for (const [href, why] of [
      ['/dev/zero', /it is not a file/],
      ['missing.xml', /line 4: 'missing\.xml' cannot be included: .*ENOENT/],
      ['.', /it is not a file/],
    ] as const) {
      const { status, stderr } = aeronSbe(schema('includes.xml', schemaText('', `<include href="${href}"/>`)), 'out');
      assert.equal(status, 1);
      assert.match(stderr, why);
      assert.equal(stderr.split('\n').length, 2, stderr);
    }
  });

  it('overwrites only files that it has generated', () => {
    mkdirSync(join(project.folder, 'own'));
    writeFileSync(join(project.folder, 'own/mod.ts'), 'export const mine = 1;\n');
    const { status, stderr } = aeronSbe(CAR, 'own');
    assert.equal(status, 1);
    assert.match(stderr, /own\/mod\.ts was not generated and would be overwritten/);
    assert.deepEqual(readdirSync(join(project.folder, 'own')), ['mod.ts']);
  });
});
