import { readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { typescriptFiles } from '../check/imports.ts';
import { ROOT } from '../run.ts';
import { ANYWHERE, SURROUNDINGS } from './surroundings.ts';

/** A block of TypeScript on a page. `before + code + after` is a module that compiles. */
export interface CodeBlock {
  /** The number of the line at which the code begins. */
  readonly line: number;
  readonly code: string;
  /** A program needs nothing else, a quote is a part of a sample or test, and a fragment needs `SURROUNDINGS`. */
  readonly kind: 'program' | 'quote' | 'fragment';
  readonly before: string;
  readonly after: string;
  /** The folder of the project in which its relative imports are, if it has any. */
  readonly folder?: string | undefined;
}

interface Source {
  readonly folder: string;
  readonly lines: readonly string[];
  /** The text without indentation. */
  readonly plain: string;
}

let sources: readonly Source[] | undefined;

/** The blocks of TypeScript on a page, whose path is relative to the project. */
export function codeBlocksOf(page: string): CodeBlock[] {
  const markdown = readFileSync(join(ROOT, page), 'utf8');
  return [...markdown.matchAll(/^```ts\n([\s\S]*?)^```$/gm)].map(({ 1: text, index }) => {
    const code = text!;
    const line = markdown.slice(0, index).split('\n').length + 1;
    return { line, code, ...(asProgram(code) ?? asQuote(code) ?? asFragment(code, page)) };
  });
}

type Setting = Omit<CodeBlock, 'line' | 'code'>;

function asProgram(code: string): Setting | undefined {
  const imported = [...code.matchAll(/ from '([^']+)'/g)].map(([, specifier]) => specifier!);
  const isWhole = code.startsWith('import ') && !code.includes('...');
  return isWhole && imported.every((specifier) => /^(?:aeron-ts|node:)/.test(specifier))
    ? { kind: 'program', before: '', after: '' }
    : undefined;
}

function asQuote(code: string): Setting | undefined {
  sources ??= ['samples', 'test'].flatMap(sourcesIn);
  const quoted = code.trimEnd().split('\n');
  const plain = plainOf(quoted);
  const source = sources.find((each) => each.plain.includes(plain));
  if (source === undefined) {
    return undefined;
  }
  const first = source.plain.slice(0, source.plain.indexOf(plain)).split('\n').length - 1;
  const before = `${source.lines.slice(0, first).join('\n')}\n`;
  return { kind: 'quote', before, after: source.lines.slice(first + quoted.length).join('\n'), folder: source.folder };
}

function sourcesIn(folder: string): Source[] {
  return typescriptFiles(join(ROOT, folder))
    .filter((file) => !file.startsWith(join(ROOT, 'test', 'earlier')))
    .map((file) => {
      const lines = readFileSync(file, 'utf8').split('\n');
      return { folder: relative(ROOT, dirname(file)), lines, plain: plainOf(lines) };
    });
}

/** Line breaks at both ends let only whole lines match. */
function plainOf(lines: readonly string[]): string {
  return `\n${lines.map((line) => line.trim()).join('\n')}\n`;
}

function asFragment(code: string, page: string): Setting {
  const { names, folder, within = {} } = SURROUNDINGS[page] ?? {};
  const declarations = Object.entries({ ...ANYWHERE, ...names })
    .filter(([name]) => new RegExp(`\\b${name}\\b`).test(code + Object.values(within)) && !declares(code, name))
    .map(([name, type]) => `declare const ${name}: ${type};\n`);
  const [, around = '…'] = Object.entries(within).find(([beginning]) => code.startsWith(beginning)) ?? [];
  const [opening, closing] = around.split('…');
  return { kind: 'fragment', before: `export {};\n${declarations.join('')}${opening}\n`, after: closing!, folder };
}

function declares(code: string, name: string): boolean {
  const variable = `(?:export )?(?:await using|const|let|class|(?:async )?function) ${name}\\b`;
  return new RegExp(`^(?:${variable}|import [^;']*\\b${name}\\b)`, 'm').test(code);
}
