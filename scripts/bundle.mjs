// Makes build/dist. Unlike the command `rolldown`, this prints only warnings and errors.
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { posix } from 'node:path';
import { build } from 'rolldown';
import bundles from '../rolldown.config.js';

const DECLARATIONS = 'build/src';

mkdirSync('build/dist', { recursive: true }); // On Windows, rolldown warns if there is nothing to empty.
// In order, because the first one empties the directory.
for (const bundle of bundles) {
  await build({ ...bundle, checks: { bundlerTimings: false } });
}
chmodSync('build/dist/aeron.js', 0o755);

// Of the compiler's output, the package has only the declarations that its entry points lead to.
const listed = [...reachableDeclarations()].map((file) => `!${file.slice(DECLARATIONS.length)}`).sort();
mkdirSync(DECLARATIONS, { recursive: true });
writeFileSync(`${DECLARATIONS}/.npmignore`, ['*.d.ts', ...listed, ''].join('\n'));

function reachableDeclarations() {
  const { exports } = JSON.parse(readFileSync('package.json', 'utf8'));
  const files = new Set(Object.values(exports).flatMap(({ types }) => (types ? posix.normalize(types) : [])));
  for (const file of files.values().filter((each) => existsSync(each))) {
    const code = readFileSync(file, 'utf8').replace(/^\s*(\/\*)?\*.*/gm, '');
    for (const [, path] of code.matchAll(/\b(?:from |import[ (])["'](\.[^"']*)\.[jt]s["']/g)) {
      files.add(posix.join(posix.dirname(file), `${path}.d.ts`));
    }
  }
  return files;
}
