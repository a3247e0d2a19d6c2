export const WIDTH: number = 720;
const STYLE = `<style>
    svg { --page: #fff; --box: #f3f5f8; --ink: #1b2530; --soft: #566472; --main: #1459b8; }
    @media (prefers-color-scheme: dark) {
      svg { --page: #11171e; --box: #1c2530; --ink: #dfe6ec; --soft: #9eabb7; --main: #6aaeff; }
    }
    text { font: 600 14px Helvetica, Arial, sans-serif; fill: var(--ink); text-anchor: middle; }
    rect { fill: var(--box); }
    path { fill: none; stroke: var(--soft); stroke-width: 2; stroke-linejoin: round; }
    .page { fill: var(--page); }
    .grid { stroke-width: 1; opacity: 0.25; }
    .main { stroke: var(--main); stroke-width: 2.5; }
    .dashed { stroke-dasharray: 5 4; }
    .note { font-size: 13px; font-weight: 400; fill: var(--soft); }
    .left { text-anchor: start; }
    .right { text-anchor: end; }
  </style>`;

/** A picture for the documentation, in light and dark mode. */
export function svg(title: string, height: number, content: readonly string[]): string {
  const elements = [
    `<title>${title}</title>`,
    STYLE,
    `<rect class="page" width="${WIDTH}" height="${height}" rx="8"/>`,
    ...content,
  ];
  const size = `width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}"`;
  return `<svg xmlns="http://www.w3.org/2000/svg" ${size} role="img">\n  ${elements.join('\n  ')}\n</svg>\n`;
}

/** The first curve is ours, and the others are dashed. */
export function line(curveIndex: number, path: string): string {
  return `<path class="${curveIndex === 0 ? 'main' : 'dashed'}" d="M${path}"/>`;
}

export function text(classes: string, x: number, y: number, content: string): string {
  return `<text class="${classes}" x="${x}" y="${y}">${content}</text>`;
}
