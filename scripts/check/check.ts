import { staleFiles } from '../generate/generate.ts';
import { ROOT, run, tool } from '../run.ts';
import { houseRules } from './house.ts';
import { findLayerViolations } from './layers.ts';

/** `npm run check`: static checks of the sources. The build has checked the types. */
const checks: ReadonlyArray<readonly [name: string, check: () => number]> = [
  [
    'format and lint',
    () => run(tool('biome'), ['ci', ...(process.stdout.isTTY ? [] : ['--colors=off']), '--error-on-warnings', '.']),
  ],
  ['types of the console page', () => run(tool('tsc'), ['-p', 'src/console/page'])],
  ['types of the playground page', () => run(tool('tsc'), ['-p', 'playground/page'])],
  ['layers', layers],
  ['house rules', house],
  ['generated files', generated],
  ['unused exports and dependencies', () => run(tool('knip'), [])],
];

const failed = checks.filter(([name, check]) => {
  console.log(`# ${name}`);
  return check() !== 0;
});
if (failed.length > 0) {
  console.error(`check failed: ${failed.map(([name]) => name).join(', ')}`);
  process.exit(1);
}
console.log('check passed');

function layers(): number {
  const violations = findLayerViolations(ROOT);
  for (const violation of violations) {
    console.error(violation);
  }
  return violations.length === 0 ? 0 : 1;
}

function house(): number {
  const broken = houseRules(ROOT).filter(({ places }) => places.length > 0);
  for (const { name, places } of broken) {
    console.error(`${name}:\n  ${places.join('\n  ')}`);
  }
  return broken.length === 0 ? 0 : 1;
}

function generated(): number {
  const stale = staleFiles();
  for (const path of stale) {
    console.error(`${path} is not up to date with its source; run \`npm run generate\``);
  }
  return stale.length === 0 ? 0 : 1;
}
