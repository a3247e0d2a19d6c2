import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix, relative, resolve } from 'node:path';
import { ROOT } from '../run.ts';
import { type PublicNames, publicNames } from './public-names.ts';

/*
 * `node build/scripts/generate/released-state-main.js <checkout>`: writes the names and the programs of a released state into
 * test/earlier/<commit>, which nobody edits afterwards. The checkout must be built, with bundles if it has them.
 */
const [checkout = ''] = process.argv.slice(2).map((path) => resolve(path));
const commit = execFileSync('git', ['-C', checkout, 'rev-parse', '--short=8', 'HEAD'], { encoding: 'utf8' }).trim();
const folder = join(ROOT, 'test/earlier', commit);
const programs = join(folder, 'programs');
mkdirSync(join(programs, 'docs'), { recursive: true });
writeFileSync(join(folder, 'names.json'), format(await publicNames(checkout)));
copySamples();
copyExamples();
console.log(`wrote names and programs of ${commit} to ${relative(ROOT, folder)}`);
process.exit(0);

/** JSON with each list in one line. */
function format(names: PublicNames): string {
  const text = JSON.stringify(names, null, 1);
  return `${text.replace(/\[\s+([^\]]*?)\s+\]/g, (_, list: string) => `[${list.replace(/\s*\n\s*/g, ' ')}]`)}\n`;
}

/** Copies the samples, which then import the package as programs do. */
function copySamples(): void {
  const { exports } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')) as { exports: object };
  const entryOf = (module: string) =>
    [`./${module}`, `./${dirname(module)}`].find((entry) => Object.hasOwn(exports, entry));
  const paths = readdirSync(join(checkout, 'samples'), { recursive: true, encoding: 'utf8' });
  for (const path of paths.filter((name) => name.endsWith('.ts'))) {
    const text = readFileSync(join(checkout, 'samples', path), 'utf8');
    const imported = text
      .replace(/(from '\.[^']*)\.ts'/g, "$1.js'")
      .replace(
        /from '(?:\.\.\/)+src\/(?:(.*)\/)?mod\.js'/g,
        (_, module = '') => `from '${posix.join('aeron-ts', entryOf(module) ?? '')}'`,
      );
    mkdirSync(dirname(join(programs, 'samples', path)), { recursive: true });
    writeFileSync(join(programs, 'samples', path), imported);
  }
}

/** Copies the examples in the documentation that are complete programs and need no other files. */
function copyExamples(): void {
  const pages = readdirSync(join(checkout, 'docs'), { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.md'),
  );
  for (const page of ['../README.md', ...pages]) {
    const text = readFileSync(join(checkout, 'docs', page), 'utf8');
    const examples = [...text.matchAll(/^```ts\n([\s\S]*?)^```$/gm)].map(([, program]) => program!);
    for (const [index, example] of examples.entries()) {
      if (example.startsWith('import ') && !/\.\.\.|from '\.\//.test(example)) {
        writeFileSync(join(programs, 'docs', `${posix.basename(page, '.md').toLowerCase()}-${index + 1}.ts`), example);
      }
    }
  }
}
