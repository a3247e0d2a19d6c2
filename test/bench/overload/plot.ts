import { line, svg, text, WIDTH } from '../svg.ts';

export interface LoadCurve {
  /** Curves of the same system share a panel. */
  readonly system: string;
  readonly isBaseline: boolean;
  /** Both values are multiples of the capacity. */
  readonly points: readonly { readonly offered: number; readonly answered: number; readonly isOnSchedule: boolean }[];
}

const TITLE: string = 'Answers within 1 s, as a share of capacity';
const COLUMNS: number = 3;
const LEFT: number = 68;
const TOP: number = 76;
const COLUMN_WIDTH: number = Math.floor((WIDTH - LEFT) / COLUMNS);
const PANEL_WIDTH: number = COLUMN_WIDTH - 24;
const PANEL_HEIGHT: number = 132;
const ROW_HEIGHT: number = PANEL_HEIGHT + 58;
const LEVELS: readonly number[] = [0, 0.5, 1];

/** Answers in time against offered load, with a panel for each system. */
export function loadPlot(curves: readonly LoadCurve[], loads: readonly number[]): string {
  const systems = [...new Set(curves.map(({ system }) => system))];
  const all = curves.flatMap(({ points }) => points);
  const highest = 1.1 * Math.max(1, ...all.map(({ answered }) => answered));
  const height = TOP + Math.ceil(systems.length / COLUMNS) * ROW_HEIGHT;
  const drawPanel = (system: string, index: number): string[] => {
    const left = LEFT + (index % COLUMNS) * COLUMN_WIDTH;
    const top = TOP + Math.floor(index / COLUMNS) * ROW_HEIGHT;
    const xOf = (load: number): number => Math.round(left + (load / loads.at(-1)!) * PANEL_WIDTH);
    const yOf = (share: number): number => Math.round(top + (1 - share / highest) * PANEL_HEIGHT);
    const grid = [
      ...LEVELS.map((level) => `M${left} ${yOf(level)}h${PANEL_WIDTH}`),
      ...loads.map((load) => `M${xOf(load)} ${top}v${PANEL_HEIGHT}`),
    ];
    const drawCurve = ({ isBaseline, points }: LoadCurve): string[] => [
      line(Number(isBaseline), points.map(({ offered, answered }) => `${xOf(offered)} ${yOf(answered)}`).join('L')),
      ...points.map(({ offered, answered, isOnSchedule }) => {
        const color = isBaseline ? 'var(--soft)' : 'var(--main)';
        const style = `stroke: ${color}; stroke-width: 1.5; fill: ${isOnSchedule ? color : 'var(--page)'}`;
        return `<circle cx="${xOf(offered)}" cy="${yOf(answered)}" r="3.5" style="${style}"/>`;
      }),
    ];
    return [
      text('left', left, top - 10, system),
      `<rect x="${left}" y="${top}" width="${PANEL_WIDTH}" height="${PANEL_HEIGHT}"/>`,
      `<path class="grid" d="${grid.join('')}"/>`,
      ...loads.map((load) => text('note', xOf(load), yOf(0) + 18, `${load}`)),
      ...(left === LEFT ? LEVELS : []).map((level) => text('note right', LEFT - 8, yOf(level) + 4, `${level * 100} %`)),
      ...curves
        .filter((curve) => curve.system === system)
        .reverse()
        .flatMap(drawCurve),
    ];
  };
  const legend = [line(1, `${WIDTH - 110} 26h24`), text('note left', WIDTH - 80, 30, 'baseline')];
  const caveat = all.every(({ isOnSchedule }) => isOnSchedule) ? '' : ' (hollow points: the generator fell behind)';
  return svg(TITLE, height, [
    text('left', LEFT, 30, TITLE),
    ...(curves.some(({ isBaseline }) => isBaseline) ? legend : []),
    ...systems.flatMap(drawPanel),
    text('note', (LEFT + WIDTH) / 2, height - 14, `Offered load, × capacity${caveat}`),
  ]);
}
