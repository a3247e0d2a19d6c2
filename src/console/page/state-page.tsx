import { useEffect, useState } from 'preact/hooks';
import { countText, type Level, type Look, MAX_LOOKS } from '../view/mod.ts';
import { useAnswer } from './ask.ts';
import { queryIn, TableGrid } from './grid.tsx';
import { AsOf, momentIn, NoSource, QuestionForm, Status, Warnings, whenOf } from './inspection.tsx';
import type { PageProps } from './live.ts';
import { linkTo, type Parameters, withoutGrid } from './route.ts';
import { momentText } from './times.ts';
import { type Opened, Tree } from './tree.tsx';

/** Shows the state of a service as a tree, and a table as a grid: the present one, or that of a moment. */
export function StatePage({ view: { sources = [], timeMs }, parameters }: PageProps) {
  if (sources.length === 0) {
    return <NoSource />;
  }
  const show = (given: Parameters, field: (name: string) => string) => {
    const kept = given.path === parameters.path ? { ...parameters, position: undefined, time: undefined } : {};
    location.hash = linkTo('state', { ...kept, ...given, ...momentIn(field('time'), parameters) });
  };
  return (
    <div key={JSON.stringify(withoutGrid(parameters))}>
      <QuestionForm sources={sources} parameters={parameters} onSubmit={show}>
        <AsOf parameters={parameters} />
      </QuestionForm>
      <State directory={parameters.in ?? sources[0]!.directory} parameters={parameters} nowMs={timeMs} />
    </div>
  );
}

interface StateProps {
  readonly directory: string;
  readonly parameters: Parameters;
  readonly nowMs: number;
}

const FIRST_PAGE: Opened = { search: '', offsets: [] };

function State({ directory, parameters, nowMs }: StateProps) {
  const { path: root = '' } = parameters;
  const at = whenOf(parameters);
  const [opened, setOpened] = useState<ReadonlyMap<string, Opened>>(new Map([[root, FIRST_PAGE]]));
  const looks = [...opened].map(
    ([path, { search, offsets }]): Look => ({
      path,
      search,
      offset: offsets.at(-1) ?? 0,
      ...(path === root && { grid: queryIn(parameters) }),
    }),
  );
  const asked = useAnswer({ kind: 'state', directory, at, looks }, at === undefined);
  const { last } = asked;
  const levels = new Map(last?.question.looks.map(({ path }, i) => [path, last.answer.levels[i]!]));
  const top = levels.get(root);

  const change = (path: string, wanted: Opened | undefined) =>
    setOpened((before) => {
      const isInside = (other: string) =>
        other === path || other.startsWith(`${path}.`) || other.startsWith(`${path}[`);
      const after = new Map(
        [...before].filter(([other]) => wanted !== undefined || other === root || !isInside(other)),
      );
      if (wanted !== undefined) {
        after.set(path, wanted);
      }
      if (after.size > MAX_LOOKS) {
        after.delete([...after.keys()][1]!);
      }
      return after;
    });
  const only = typeof top === 'object' && top.value.size === 1 ? top.children[0] : undefined;
  useEffect(() => {
    if (only?.value.size && only.value.type !== 'table') {
      change(only.path, FIRST_PAGE);
    }
  }, [only?.path]);

  const historyOf = (path: string) => linkTo('history', { in: parameters.in, path });
  const stateOf = (path: string | undefined) => linkTo('state', { ...withoutGrid(parameters), path });
  const grid = typeof top === 'object' ? top.grid : undefined;
  const isPart = typeof top === 'object' && grid !== undefined && grid.table !== top.path;
  const subject = grid === undefined ? 'this value' : isPart ? 'these rows' : 'this table';
  return (
    <>
      <Status asked={asked} />
      {last !== undefined && top !== undefined && (
        <section aria-labelledby="value">
          <h2 id="value">
            {root === '' ? 'The state' : <code>{typeof top === 'string' ? root : top.path}</code>}
            <small>
              {at === undefined ? 'live, up to' : 'as of'} {momentText(last.answer.at.timeMs, nowMs)}, position{' '}
              {countText(last.answer.at.position)}
            </small>
          </h2>
          <p class="links">
            {root !== '' && <a href={historyOf(root)}>History of {subject}</a>}
            {(isPart || parameters.by !== undefined || parameters.find1 !== undefined) && (
              <a href={stateOf(grid?.table ?? root)}>The whole table</a>
            )}
            {root !== '' && <a href={stateOf(undefined)}>The whole state</a>}
            {at !== undefined && (
              <a href={linkTo('state', { ...parameters, position: undefined, time: undefined })}>Current value</a>
            )}
          </p>
          <Warnings warnings={last.answer.warnings} />
          {grid !== undefined ? (
            <TableGrid grid={grid} parameters={parameters} />
          ) : isEmptyOrSimple(top) ? (
            <p class="tree">
              <code>{top.value.text}</code>
            </p>
          ) : (
            <div class="tree">
              <Tree
                path={root}
                opened={opened}
                levels={levels}
                onChange={change}
                historyOf={historyOf}
                stateOf={stateOf}
              />
            </div>
          )}
        </section>
      )}
    </>
  );
}

function isEmptyOrSimple(level: Level | string): level is Level & { readonly value: { readonly size?: 0 } } {
  return typeof level === 'object' && !level.value.size;
}
