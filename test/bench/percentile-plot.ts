export interface Curve {
  readonly name: string;
  readonly points: readonly { readonly percentile: number; readonly timeNs: number }[];
}

interface Panel {
  readonly title: string;
  /** Ours, and the one that it is compared with. */
  readonly curves: readonly Curve[];
}

const WIDTH = 720;
const HEIGHT = 360;
const LEFT = 68;
const TOP = 76;
const BOTTOM = 304;
const GAP = 24;
const TICKS = [50, 90, 99, 99.9];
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

/** Panels side by side as SVG, with one logarithmic time axis. Each further nine of a percentile takes the same width. */
export function percentilePlot(title: string, panels: readonly Panel[]): string {
  const exponents = panels.flatMap(({ curves }) =>
    curves.flatMap(({ points }) => points.map(({ timeNs }) => Math.log10(timeNs))),
  );
  const lowest = Math.floor(Math.min(...exponents));
  const decades = Math.floor(Math.max(...exponents)) + 1 - lowest;
  const levelsNs = Array.from({ length: decades + 1 }, (_, index) => 10 ** (lowest + index));
  const yOf = (timeNs: number): number =>
    Math.round(BOTTOM - ((Math.log10(timeNs) - lowest) / decades) * (BOTTOM - TOP));
  const width = Math.floor((WIDTH - LEFT) / panels.length) - GAP;
  const drawPanel = (panel: Panel, left: number): string[] => {
    const xOf = (percentile: number): number =>
      Math.round(left + (ninesOf(percentile) / ninesOf(TICKS.at(-1)!)) * width);
    const grid = [
      ...levelsNs.map((level) => `M${left} ${yOf(level)}h${width}`),
      ...TICKS.map((tick) => `M${xOf(tick)} ${TOP}V${BOTTOM}`),
    ];
    return [
      `<text x="${left + width / 2}" y="${TOP - 10}">${panel.title}</text>`,
      `<rect x="${left}" y="${TOP}" width="${width}" height="${BOTTOM - TOP}"/>`,
      `<path class="grid" d="${grid.join('')}"/>`,
      ...TICKS.map((tick) => text('note', xOf(tick), BOTTOM + 18, `${tick}`)),
      ...panel.curves.map(({ points }, index) =>
        line(index, points.map(({ percentile, timeNs }) => `${xOf(percentile)} ${yOf(timeNs)}`).join('L')),
      ),
    ];
  };
  const legend = panels[0]!.curves.flatMap(({ name }, index, { length }) => {
    const x = WIDTH - 120 * (length - index);
    return [line(index, `${x} 26h24`), text('note left', x + 30, 30, name)];
  });
  const elements = [
    `<title>${title}</title>`,
    STYLE,
    `<rect class="page" width="${WIDTH}" height="${HEIGHT}" rx="8"/>`,
    text('left', LEFT, 30, title),
    ...legend,
    ...levelsNs.map((level) =>
      text('note right', LEFT - 8, yOf(level) + 4, level < 1e9 ? `${level / 1e6} ms` : `${level / 1e9} s`),
    ),
    ...panels.flatMap((panel, index) => drawPanel(panel, LEFT + index * (width + GAP))),
    text('note', (LEFT + WIDTH - GAP) / 2, HEIGHT - 14, 'Percentile'),
  ];
  const size = `width="${WIDTH}" height="${HEIGHT}" viewBox="0 0 ${WIDTH} ${HEIGHT}"`;
  return `<svg xmlns="http://www.w3.org/2000/svg" ${size} role="img">\n  ${elements.join('\n  ')}\n</svg>\n`;
}

function ninesOf(percentile: number): number {
  return -Math.log10(1 - percentile / 100);
}

function line(curveIndex: number, path: string): string {
  return `<path class="${curveIndex === 0 ? 'main' : 'dashed'}" d="M${path}"/>`;
}

function text(classes: string, x: number, y: number, content: string): string {
  return `<text class="${classes}" x="${x}" y="${y}">${content}</text>`;
}
