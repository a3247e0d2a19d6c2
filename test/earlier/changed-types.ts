import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { filesBelow, withoutComments } from '../../scripts/check/imports.ts';
import { exportsOf } from '../../scripts/generate/public-names.ts';
import { ROOT, tool } from '../../scripts/run.ts';

/*
 * Compiles the declarations of an earlier version as a program for the current one. Each exported declaration `X` is renamed to
 * `Was_X`, and the name `X` is imported from the current version, as an old program would get it. Then the compiler checks:
 *
 *     values and classes       X can be used wherever Was_X could
 *     interfaces and types     also the reverse, because programs implement and construct them
 *
 * Since each declaration refers to the current versions of the others, a change is reported once, and not wherever it is used.
 */

/** A package with its declarations. */
export interface Declarations {
  /** The folder of the `.d.ts` files. */
  readonly folder: string;
  /** The files of its entry points, relative to the folder. */
  readonly entries: readonly string[];
}

/**
 * TypeScript compares the parameters of methods in either direction, and those of function types strictly. Each side has its own
 * aliases, or the compiler would only compare their arguments.
 */
const PRELUDE = `type Fits<Wanted, Given extends Wanted> = Given;
${['Was', 'Now'].map(strictAliases).join('')}`;

/** Classes that signatures name, but no entry point exports. Programs can only pass on instances of the current version. */
const UNEXPORTED_CLASSES = { WorkHint: 'agrona/ready-set', FileNode: 'platform/simulated/file-node' };

function strictAliases(side: string): string {
  return `type Member${side}<M> = M extends (...args: infer A) => infer R ? (...args: A) => R : M;
    type Strict${side}<T> = { [K in keyof T]: Member${side}<T[K]> };`;
}

/**
 * Returns the compiler's complaint for each export whose type has changed, by name.
 * @param current the folder of the current `.d.ts` files
 * @param work an empty folder
 * @param change edits the current declarations, to plant a fault
 */
export function changedTypes(
  earlier: Declarations,
  current: string,
  work: string,
  change = (text: string) => text,
): Map<string, string> {
  const was = read(earlier.folder);
  const seen = new Set<string>();
  for (const entry of earlier.entries) {
    for (const [exported, { file, name }] of exportsOf(join(earlier.folder, entry))) {
      const path = relative(earlier.folder, file);
      if (!seen.has(`${path} ${name}`)) {
        seen.add(`${path} ${name}`);
        const from = join(work, 'now', entry.replace(/\.d\.ts$/, '.js'));
        was.set(path, withChecks(was.get(path)!, name, `import { ${exported} as ${name} } from '${from}';`));
      }
    }
  }
  for (const [name, module] of Object.entries(UNEXPORTED_CLASSES)) {
    const path = `${module}.d.ts`;
    was.set(path, withChecks(was.get(path)!, name, `import { ${name} } from '${join(work, 'now', module)}.js';`));
  }
  write(join(work, 'was'), was);
  write(join(work, 'now'), new Map([...read(current)].map(([path, text]) => [path, change(text)])));
  return compile(work);
}

/** The declarations without what makes two copies of a type incompatible: private members and unique symbols. */
function read(folder: string): Map<string, string> {
  const structural = (text: string) =>
    withoutComments(text)
      .replace(/^ +(#private|private (?!constructor).*);\n/gm, '')
      .replace(/^( +)(protected |private (?=constructor))/gm, '$1')
      .replace(/\b(\w+): unique symbol/g, "$1: '$1'");
  const files = filesBelow(folder).filter((file) => file.endsWith('.d.ts'));
  return new Map(files.map((file) => [relative(folder, file), structural(readFileSync(file, 'utf8'))]));
}

function withChecks(text: string, name: string, importOfCurrent: string): string {
  const start = new RegExp(
    `^(?:export )?((?:declare )?(?:abstract )?(const|let|function|class|interface|type)) ${name}\\b`,
    'gm',
  );
  const checks: [wanted: string, given: string][] = [];
  const renamed = text.replace(start, (match, keywords: string, kind: string, offset: number) => {
    const args = typeArgumentsAt(text, offset + match.length);
    const [before, now] = [`Was_${name}${args}`, name + args];
    if (kind === 'interface' || kind === 'type') {
      checks.push([before, now], [now, before], [`StrictNow<${now}>`, `StrictWas<${before}>`]);
    } else {
      checks.push([`typeof Was_${name}`, `typeof ${name}`]);
    }
    if (kind === 'interface' || kind === 'type' || kind === 'class') {
      checks.push([`StrictWas<${before}>`, `StrictNow<${now}>`]);
    }
    return `${keywords} Was_${name}`;
  });
  if (checks.length === 0) {
    // A namespace of codecs or constants: names.test.ts has its members.
    return text;
  }
  const isListed = new RegExp(`^export (type )?\\{[^}]*\\b${name}\\b[^}]*\\};`, 'm').test(text);
  const fits = checks.map(([wanted, given]) => `Fits<${wanted}, ${given}>`);
  return `${renamed}\n${importOfCurrent} ${isListed ? '' : `export { ${name} };`} type Check_${name} = [${fits}];\n`;
}

/** Type arguments for the list of type parameters that starts at `offset`. `any` fits every constraint, but also hides more. */
function typeArgumentsAt(text: string, offset: number): string {
  if (text[offset] !== '<') {
    return '';
  }
  const starts = [offset + 1];
  for (let i = offset + 1, depth = 1; depth > 0; i++) {
    depth += Number('<({['.includes(text[i]!)) - Number('>)}]'.includes(text[i]!) && text[i - 1] !== '=');
    if (depth === 1 && text[i] === ',') {
      starts.push(i + 1);
    }
  }
  const args = starts.map((start, i) =>
    /^\s*(\w+ )+extends /.test(text.slice(start, start + 80)) ? 'any' : `{ argument: ${i} }`,
  );
  return `<${args}>`;
}

function write(folder: string, files: ReadonlyMap<string, string>): void {
  for (const [path, text] of files) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
}

function compile(work: string): Map<string, string> {
  const compilerOptions = { noEmit: true, strict: true, module: 'nodenext', lib: ['esnext', 'dom'], types: ['node'] };
  writeFileSync(join(work, 'tsconfig.json'), JSON.stringify({ compilerOptions, include: ['was', 'prelude.d.ts'] }));
  writeFileSync(join(work, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(work, 'prelude.d.ts'), PRELUDE);
  symlinkSync(join(ROOT, 'node_modules'), join(work, 'node_modules'));
  const { status, stdout, stderr } = spawnSync(tool('tsc'), ['--pretty', 'false'], {
    cwd: work,
    encoding: 'utf8',
    maxBuffer: 1 << 28,
  });
  const changes = new Map<string, string>();
  for (const [error, path, line] of stdout.matchAll(/^(\S+?)\((\d+),\d+\): error .*(?:\n .*)*/gm)) {
    const source = readFileSync(join(work, path!), 'utf8').split('\n')[Number(line) - 1]!;
    changes.set(/type Check_(\w+)/.exec(source)?.[1] ?? `${path}:${line}`, error);
  }
  if (status !== 0 && changes.size === 0) {
    throw new Error(`tsc failed: ${stdout}${stderr}`);
  }
  return changes;
}
