import { line, svg, text, WIDTH } from './svg.ts';

export interface Curve {
  readonly name: string;
  readonly points: readonly { readonly percentile: number; readonly timeNs: number }[];
}

interface Panel {
  readonly title: string;
  /** Ours, and the one that it is compared with. */
  readonly curves: readonly Curve[];
}

const HEIGHT = 360;
const LEFT = 68;
const TOP = 76;
const BOTTOM = 304;
const GAP = 24;
const TICKS = [50, 90, 99, 99.9];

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
    text('left', LEFT, 30, title),
    ...legend,
    ...levelsNs.map((level) =>
      text('note right', LEFT - 8, yOf(level) + 4, level < 1e9 ? `${level / 1e6} ms` : `${level / 1e9} s`),
    ),
    ...panels.flatMap((panel, index) => drawPanel(panel, LEFT + index * (width + GAP))),
    text('note', (LEFT + WIDTH - GAP) / 2, HEIGHT - 14, 'Percentile'),
  ];
  return svg(title, HEIGHT, elements);
}

function ninesOf(percentile: number): number {
  return -Math.log10(1 - percentile / 100);
}
