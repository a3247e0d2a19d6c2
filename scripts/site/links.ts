import { existsSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { filesBelow } from '../check/imports.ts';

/** Finds links and anchors in the text of one type of page. */
interface PageKind {
  /** Targets of links, as written. */
  readonly links: (text: string) => readonly string[];
  /** The fragments that links to the page may have. */
  readonly anchors: (text: string) => readonly string[];
}

const MARKDOWN: PageKind = {
  links: (text) => all(withoutCode(text), /\]\(([^)\s]+)\)/g),
  anchors: (text) => all(withoutCode(text), /^#+ (.*)$/gm).map(anchorOf),
};

const HTML: PageKind = {
  links: (text) => all(text, /<[^>]* (?:href|src)="([^"]*)"/g),
  anchors: (text) => all(text, / id="([^"]*)"/g),
};

/**
 * Links to files or anchors that do not exist, as `page: link`. Links to other hosts are not checked. One that begins with
 * a slash counts as broken, because the site has to work below any path.
 * @param pages files or folders relative to `root`; only Markdown and HTML files in them are read
 */
export function brokenLinks(root: string, pages: readonly string[]): string[] {
  const anchors = new Map<string, ReadonlySet<string>>();
  const anchorsOf = (file: string): ReadonlySet<string> => {
    const known = anchors.get(file) ?? new Set(kindOf(file)?.anchors(readFileSync(file, 'utf8')));
    anchors.set(file, known);
    return known;
  };
  const isBroken = (page: string, link: string): boolean => {
    const [path = '', anchor = ''] = decodeURIComponent(link.replace(/\?[^#]*/, '')).split('#');
    const named = kindOf(page) === HTML && path.endsWith('/') ? `${path}index.html` : path;
    const file = path === '' ? page : join(dirname(page), named);
    if (path.startsWith('/') || !existsSync(file)) {
      return true;
    }
    return anchor !== '' && (statSync(file).isDirectory() || !anchorsOf(file).has(anchor));
  };
  return pages
    .flatMap((page) => filesBelow(join(root, page)))
    .flatMap((page) =>
      (kindOf(page)?.links(readFileSync(page, 'utf8')) ?? [])
        .filter((link) => !/^[a-z]+:|^\/\//.test(link) && isBroken(page, link))
        .map((link) => `${relative(root, page)}: ${link}`),
    );
}

/**
 * Paths of the manual, such as `docs/start/install.md#typescript`, that files mention but that do not exist, as `file: path`.
 * @param folders relative to `root`
 */
export function brokenMentions(root: string, folders: readonly string[]): string[] {
  const exists = (mention: string): boolean => {
    const [path = '', anchor] = mention.split('#');
    const page = join(root, path);
    return existsSync(page) && (anchor === undefined || MARKDOWN.anchors(readFileSync(page, 'utf8')).includes(anchor));
  };
  return folders
    .flatMap((folder) => filesBelow(join(root, folder)))
    .flatMap((file) =>
      all(readFileSync(file, 'utf8'), /\b(docs\/[\w/-]+\.\w+(?:#[\w-]+)?)/g)
        .filter((mention) => !exists(mention))
        .map((mention) => `${relative(root, file)}: ${mention}`),
    );
}

function kindOf(file: string): PageKind | undefined {
  return file.endsWith('.md') ? MARKDOWN : /\.(html|svg)$/.test(file) ? HTML : undefined;
}

function all(text: string, pattern: RegExp): string[] {
  return [...text.matchAll(pattern)].map(([, found]) => found!);
}

function withoutCode(markdown: string): string {
  return markdown.replace(/^```[\s\S]*?^```$/gm, '').replace(/^ {4}.*$/gm, '');
}

/**
 * The anchor that GitHub generates for a heading.
 * @public site/.vitepress/config.mjs gives the site the same anchors.
 */
export function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N} _-]/gu, '')
    .replaceAll(' ', '-');
}
