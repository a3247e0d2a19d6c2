/** The configuration of VitePress. `npm run docs` writes the pages and `site.json`, and then runs it. */
import { readFileSync } from 'node:fs';
import { anchorOf } from '../../build/scripts/site/links.js';
import { asOnGitHost, commandsAlone } from './markdown.mjs';
import { typesOnHover } from './types-on-hover.mjs';

const read = (path) => readFileSync(new URL(`../build/pages/${path}`, import.meta.url), 'utf8');
const { description, sidebar, blocks } = JSON.parse(read('site.json'));

export default {
  title: 'aeron-ts',
  description,
  lang: 'en',
  // All links are relative, so the site works below any path.
  base: './',
  srcDir: 'build/pages',
  cacheDir: 'build/cache',
  outDir: '../build/site',
  // scripts/site/docs.ts checks them in the finished site, with their anchors.
  ignoreDeadLinks: true,
  // A relative address would be wrong after the first link that is followed without loading a page.
  head: [['link', { rel: 'icon', href: `data:image/svg+xml,${encodeURIComponent(read('public/logo.svg'))}` }]],
  markdown: {
    anchor: { slugify: anchorOf },
    attrs: false,
    emoji: false,
    image: { lazyLoad: true },
    theme: { light: 'github-light-default', dark: 'github-dark-default' },
    codeTransformers: [commandsAlone, typesOnHover(blocks)],
    config: (markdown) => markdown.use(asOnGitHost),
  },
  // The largest file is the index of the search, which is loaded with the first search.
  vite: { logLevel: 'warn', build: { chunkSizeWarningLimit: 1000 } },
  themeConfig: {
    logo: { src: '/logo.svg', alt: '', width: 24, height: 24 },
    nav: [
      { text: 'Guides', link: '/docs/', activeMatch: '^/(docs|samples)/' },
      { text: 'Playground', link: '/playground/index.html', target: '_self' },
      { text: 'API', link: '/api/index.html', target: '_self' },
      { text: 'Changelog', link: '/CHANGELOG' },
    ],
    // The group of the page that is shown opens by itself.
    sidebar: sidebar.map((group, index) => ({ ...group, collapsed: index > 1 })),
    outline: [2, 3],
    search: {
      provider: 'local',
      options: {
        detailedView: true,
        // A page about the term ranks above a section of another page. Only sections have parent titles.
        miniSearch: { searchOptions: { boostDocument: (_id, _term, { titles }) => (titles.length === 0 ? 2 : 1) } },
      },
    },
  },
};
