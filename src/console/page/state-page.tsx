import { useEffect, useState } from 'preact/hooks';
import { countText, type Level, type Look, MAX_LOOKS, type When } from '../view/mod.ts';
import { useAnswer } from './ask.ts';
import { NoSource, QuestionForm, Status, Warnings } from './inspection.tsx';
import type { PageProps } from './live.ts';
import { linkTo, type Parameters } from './route.ts';
import { localTimeText, momentText } from './times.ts';
import { type Opened, Tree } from './tree.tsx';

/** Shows the state of a service as a tree: the present one, or that of a moment. */
export function StatePage({ view: { sources = [], timeMs }, parameters }: PageProps) {
  if (sources.length === 0) {
    return <NoSource />;
  }
  const { time, position } = parameters;
  const shownTime = time === undefined ? '' : localTimeText(Number(time));
  const show = (given: Parameters, field: (name: string) => string) => {
    const typed = field('time');
    // A second includes all of its milliseconds. A position remains until a time is typed.
    const moment = typed === '' ? { position } : { time: `${new Date(typed).getTime() + 999}` };
    location.hash = linkTo('state', { ...given, ...moment });
  };
  return (
    <div key={JSON.stringify(parameters)}>
      <QuestionForm sources={sources} parameters={parameters} onSubmit={show}>
        <label>
          As of
          <input name="time" type="datetime-local" step={1} defaultValue={shownTime} />
        </label>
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
  const looks = [...opened].map(([path, { search, offsets }]): Look => ({ path, search, offset: offsets.at(-1) ?? 0 }));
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
    if (only?.value.size) {
      change(only.path, FIRST_PAGE);
    }
  }, [only?.path]);

  const historyOf = (path: string) => linkTo('history', { in: parameters.in, path });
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
            {root !== '' && <a href={historyOf(root)}>History of this value</a>}
            {root !== '' && <a href={linkTo('state', { ...parameters, path: undefined })}>The whole state</a>}
            {at !== undefined && <a href={linkTo('state', { in: parameters.in, path: root })}>Current value</a>}
          </p>
          <Warnings warnings={last.answer.warnings} />
          {isEmptyOrSimple(top) ? (
            <p class="tree">
              <code>{top.value.text}</code>
            </p>
          ) : (
            <div class="tree">
              <Tree path={root} opened={opened} levels={levels} onChange={change} historyOf={historyOf} />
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

function whenOf({ position, time }: Parameters): When | undefined {
  return position !== undefined
    ? { position: Number(position) }
    : time === undefined
      ? undefined
      : { timeMs: Number(time) };
}
