import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { countText, type SqlTable, type When } from '../view/mod.ts';
import { useAnswer } from './ask.ts';
import { AsOf, momentIn, NoSource, QuestionForm, Status, Warnings, whenOf } from './inspection.tsx';
import type { PageProps } from './live.ts';
import { linkTo, type Parameters } from './route.ts';
import { momentText } from './times.ts';

/** Runs a read-only statement on the present state, or on that of a moment, and lists the tables below its result. */
export function SqlPage({ view: { sources = [], timeMs }, parameters }: PageProps) {
  const [runs, setRuns] = useState(0);
  const { sql = '' } = parameters;
  const input = useRef<HTMLTextAreaElement>(null);
  // Links and the back button change the statement too. A new element would lose the focus.
  useLayoutEffect(() => {
    if (input.current !== null && input.current.value.trim() !== sql) {
      input.current.value = sql;
    }
  }, [sql, sources.length === 0]);
  if (sources.length === 0) {
    return <NoSource />;
  }
  const run = (given: Parameters, field: (name: string) => string) => {
    const address = linkTo('sql', { in: given.in, sql: field('sql'), ...momentIn(field('time'), parameters) });
    if (address === location.hash) {
      setRuns(runs + 1);
    }
    location.hash = address;
  };
  const onKeyDown = ({ key, ctrlKey, metaKey, currentTarget }: KeyboardEvent) => {
    if (key === 'Enter' && (ctrlKey || metaKey)) {
      (currentTarget as HTMLTextAreaElement).form!.requestSubmit();
    }
  };
  const editor = (
    <label class="statement">
      Statement (SQLite, read-only; Ctrl+Enter runs it)
      <textarea
        name="sql"
        ref={input}
        rows={Math.min(16, Math.max(4, sql.split('\n').length))}
        placeholder="select count(*) from …"
        autoCapitalize="off"
        spellcheck={false}
        onKeyDown={onKeyDown}
      />
    </label>
  );
  const place = { directory: parameters.in ?? sources[0]!.directory, at: whenOf(parameters) };
  return (
    <>
      <QuestionForm sources={sources} parameters={parameters} subject={editor} action="Run" onSubmit={run}>
        <AsOf key={parameters.time} parameters={parameters} />
      </QuestionForm>
      <Answers key={JSON.stringify(place)} {...place} parameters={parameters} runs={runs} nowMs={timeMs} />
    </>
  );
}

interface AnswersProps {
  readonly directory: string;
  readonly at: When | undefined;
  readonly parameters: Parameters;
  /** How often the same statement was run again. */
  readonly runs: number;
  readonly nowMs: number;
}

/** The tables are asked for first. That opens the state, and asks for the token if it is missing. */
function Answers(props: AnswersProps) {
  const { directory, at, parameters, runs } = props;
  const asked = useAnswer({ kind: 'sql', directory, at, statement: '' });
  const tables = asked.last?.answer.result;
  if (typeof tables !== 'object') {
    return <Status asked={asked} />;
  }
  return (
    <>
      {parameters.sql && <Result key={`${runs} ${parameters.sql}`} {...props} />}
      <section aria-labelledby="tables">
        <h2 id="tables">Tables</h2>
        {tables.rows.length === 0 && <p>The state has no table and no Map at its top level.</p>}
        <dl class="tables">
          {tables.rows.map(([name, size, columns]) => (
            <div key={name!.text}>
              <dt>
                <a href={linkTo('sql', { ...parameters, sql: firstRowsOf(name!.text) })}>{name!.text}</a>{' '}
                <small>{rowsText(Number(size!.text))}</small>
              </dt>
              <dd>
                <code>{columns!.text}</code>
              </dd>
            </div>
          ))}
        </dl>
      </section>
    </>
  );
}

function Result({ directory, at, parameters, nowMs }: AnswersProps) {
  const asked = useAnswer({ kind: 'sql', directory, at, statement: parameters.sql! });
  if (asked.last === undefined) {
    return <Status asked={asked} work="Running the statement …" />;
  }
  const { at: moment, warnings, result } = asked.last.answer;
  if (typeof result === 'string') {
    return (
      <p class="notice" role="alert">
        {result}
      </p>
    );
  }
  const count = rowsText(result.rows.length);
  return (
    <section aria-labelledby="result">
      <h2 id="result">
        Result
        <small>
          as of {momentText(moment.timeMs, nowMs)}, position {countText(moment.position)}
        </small>
      </h2>
      <Warnings warnings={warnings} />
      <div class="grid result">
        <p role="status">
          {result.hasMore ? `The first ${count}. For more, add LIMIT and OFFSET, or use aeron sql.` : count}
        </p>
        <Rows {...result} />
      </div>
    </section>
  );
}

function Rows({ columns, rows }: SqlTable) {
  const classes = columns.map((_, i) => (rows.every((row) => row[i]!.type !== 'other') ? 'number' : undefined));
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls has to be reached by keyboard
    <section class="scroll" aria-label="Rows of the result" tabIndex={0}>
      <table>
        <thead>
          <tr>
            {columns.map((name, i) => (
              <th key={name} scope="col" class={classes[i]}>
                {name}
              </th>
            ))}
            <td />
          </tr>
        </thead>
        <tbody>
          {rows.map((row, position) => (
            <tr key={position}>
              {row.map(({ type, text }, i) => (
                <td key={i} class={classes[i]}>
                  <code class={type === 'null' ? 'cell absent' : 'cell'} title={text.length > 30 ? text : undefined}>
                    {text}
                  </code>
                </td>
              ))}
              <td />
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

/** The name may be a keyword. One with special characters has its quotes already. */
function firstRowsOf(table: string): string {
  return `select * from ${table.startsWith('"') ? table : `"${table}"`} limit 25`;
}

function rowsText(count: number): string {
  return `${countText(count)} ${count === 1 ? 'row' : 'rows'}`;
}
