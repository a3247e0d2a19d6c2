import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT, run } from '../run.ts';
import { brokenLinks } from './links.ts';
import { writeSitePages } from './site-pages.ts';

const SITE = join(ROOT, 'build', 'site');
/** What the generators read and write. It is below site/, because the pages import its packages. */
const WORK = join(ROOT, 'site', 'build');
const TOOLS = join(ROOT, 'site', 'node_modules', '.bin');
const PACKAGE = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as {
  readonly exports: Readonly<Record<string, string | { readonly types: string }>>;
};

/**
 * `npm run docs`: builds the guides, the playground and the API reference as a static site in build/site, and fails on
 * broken links.
 */
process.exitCode = await main();

async function main(): Promise<number> {
  rmSync(WORK, { recursive: true, force: true });
  rmSync(SITE, { recursive: true, force: true });
  const pages = writeSitePages(join(WORK, 'pages'));
  if (!areWhole(brokenLinks(ROOT, ['SECURITY.md', 'docs', ...pages]))) {
    return 1;
  }
  if (!existsSync(join(TOOLS, 'vitepress')) && run('npm', ['ci', '--prefix', 'site']) !== 0) {
    return 1;
  }
  const results = await Promise.all([
    succeeds(join(TOOLS, 'vitepress'), 'build', 'site'),
    succeeds(join(TOOLS, 'typedoc'), '--options', 'site', '--out', join(WORK, 'api'), ...entryPoints()),
    succeeds(process.execPath, 'build/scripts/site/playground.js', '--out', join(WORK, 'playground')),
  ]);
  if (results.includes(false)) {
    return 1;
  }
  // VitePress empties the folder of the site, so the others write elsewhere.
  for (const part of ['api', 'playground']) {
    renameSync(join(WORK, part), join(SITE, part));
  }
  if (!areWhole(brokenLinks(SITE, ['.']))) {
    return 1;
  }
  console.log(`build/site has ${pages.length} pages, the playground and the API reference, and no broken link.`);
  console.log('To read it: npm start --prefix site');
  return 0;
}

async function succeeds(program: string, ...args: readonly string[]): Promise<boolean> {
  const [code] = await once(spawn(program, args, { cwd: ROOT, stdio: 'inherit' }), 'exit');
  return code === 0;
}

/** Prints the broken links, and returns whether there are none. */
function areWhole(broken: readonly string[]): boolean {
  for (const link of new Set(broken)) {
    console.error(`broken link in ${link}`);
  }
  return broken.length === 0;
}

/** The sources of the entry points in `package.json`. */
function entryPoints(): string[] {
  return Object.values(PACKAGE.exports)
    .filter((target) => typeof target !== 'string')
    .map(({ types }) => join(ROOT, types.replace('/build/', '/').replace('.d.ts', '.ts')));
}
