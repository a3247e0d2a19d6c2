import { JSX } from 'typedoc';

/** Takes over the choice between dark and light that the reader has made in the guides. */
const SAME_LOOK = `localStorage.setItem('tsd-theme', (localStorage.getItem('vitepress-theme-appearance') ?? 'auto').replace('auto', 'os'))`;

/** TypeDoc's plugin that joins the API reference to the rest of the site. */
export function load({ renderer }) {
  renderer.hooks.on('head.begin', () =>
    JSX.createElement('script', null, JSX.createElement(JSX.Raw, { html: SAME_LOOK })),
  );
  // TypeDoc writes `navigationLinks` as they are, and the site has to work below any path.
  renderer.on('endPage', (page) => {
    page.contents = page.contents.replaceAll('href="/docs/', `href="${'../'.repeat(page.url.split('/').length)}docs/`);
  });
}
