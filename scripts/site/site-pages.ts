import { copyFileSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { filesBelow } from '../check/imports.ts';
import { ROOT } from '../run.ts';
import { codeBlocksOf } from './code-blocks.ts';

const INDEX = 'docs/README.md';
const IMAGE = /\.(?:svg|webp)$/;
const CODE_OR_LINK = /^```[\s\S]*?^```$|\[([^[\]]*)\]\(([^)#:\s]+)(#[^)]*)?\)/gm;
const README_PARTS =
  /^# .*?\n\n(?<sentence>.*?)\n\n(?<command>.*?)\n## Example\n\n(?<code>```ts\n.*?\n```)\n\n(?<usage>.*?)\n(?<playground>## .*?)\n!\[.*?\n(?<rest>## .*)$/s;

/** A heading of docs/README.md, with the pages and subheadings that are listed under it. */
interface Group {
  readonly text: string;
  readonly items: (Group | { readonly text: string; readonly link: string })[];
}

/**
 * Writes what the site is made of into a folder: the pages, at the same paths as in the project, and `site.json` with
 * what site/.vitepress/config.mjs needs. Returns the paths of the pages.
 * @throws Error when a page of docs/ is not listed in docs/README.md
 */
export function writeSitePages(folder: string): string[] {
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  };
  const index = read(INDEX);
  const listed = [...index.matchAll(/\]\(([^):]+\.md)\)/g)].map(([, target]) => join('docs', target!));
  const pages = [...new Set(['README.md', INDEX, ...listed])];
  const missing = manualPages().filter((page) => !pages.includes(page));
  if (missing.length > 0) {
    throw new Error(`${INDEX} does not list ${missing.join(', ')}`);
  }
  const linked = (page: string) => withSiteLinks(read(page), page, pages, write);
  const readme = partsOf(linked('README.md'));
  const template = read('site/first-page.md');
  write(
    'index.md',
    template.replace(/\$\{(\w+)\}/g, (_, part: string) => readme[part]!),
  );
  for (const page of pages.slice(1)) {
    write(onSite(page), linked(page));
  }
  for (const image of filesBelow(join(ROOT, 'docs')).filter((file) => IMAGE.test(file))) {
    const copy = join(folder, relative(ROOT, image));
    mkdirSync(dirname(copy), { recursive: true });
    copyFileSync(image, copy);
  }
  write('public/logo.svg', read('docs/pictures/logo.svg'));
  const blocks = pages.flatMap(codeBlocksOf);
  write('site.json', JSON.stringify({ description: readme['sentence'], sidebar: groupsOf(index), blocks }));
  return pages;
}

/** The paths of all Markdown pages in docs/, relative to the project. */
export function manualPages(): string[] {
  return filesBelow(join(ROOT, 'docs'))
    .filter((file) => file.endsWith('.md'))
    .map((file) => relative(ROOT, file));
}

function read(path: string): string {
  return readFileSync(join(ROOT, path), 'utf8');
}

function onSite(path: string): string {
  return path.replace(/README\.md$/, 'index.md');
}

function groupsOf(index: string): Group[] {
  const groups: Group[] = [];
  let current: Group | undefined;
  for (const [, level, heading, text, target] of index.matchAll(/^(###?) (.*)$|^- \[(.+?)\]\(([^):]+\.md)\)/gm)) {
    if (heading === undefined) {
      current?.items.push({ text: text!.replaceAll('`', ''), link: onSite(join('/docs', target!)) });
      continue;
    }
    current = { text: heading, items: [] };
    if (level === '##') {
      groups.push(current);
    } else {
      groups.at(-1)?.items.push(current);
    }
  }
  return groups;
}

/** Links to files that are not pages lead to copies as plain text, and those to folders are removed. */
function withSiteLinks(
  markdown: string,
  page: string,
  pages: readonly string[],
  write: (path: string, text: string) => void,
): string {
  return markdown.replace(CODE_OR_LINK, (found, text: string, target?: string, anchor = '') => {
    if (target === undefined) {
      return found;
    }
    const path = join(dirname(page), target);
    if (pages.includes(path) || (path.startsWith('docs/') && IMAGE.test(path))) {
      return `[${text}](${onSite(target)}${anchor})`;
    }
    if (!statSync(join(ROOT, path), { throwIfNoEntry: false })?.isFile()) {
      return text;
    }
    write(`public/${path}.txt`, read(path));
    return `[${text}](${target}.txt)`;
  });
}

/**
 * The parts of the README that site/first-page.md arranges. The playground itself takes the place of its picture.
 * @throws Error when the README has another shape
 */
function partsOf(readme: string): Readonly<Record<string, string>> {
  const parts = README_PARTS.exec(readme)?.groups;
  if (parts === undefined) {
    throw new Error(
      'README.md has to begin with a title, a sentence, commands, the section Example, and a section with a picture',
    );
  }
  return { ...parts, sentence: parts['sentence']!.replaceAll('\n', ' ') };
}
