import { useEffect, useRef, useState } from 'preact/hooks';
import { countText, type Grid, type GridQuery, MAX_FIND_LENGTH, type Shown } from '../view/mod.ts';
import { linkTo, type Parameters, withoutGrid } from './route.ts';

/** Text that needs no quotes, because it has no escapes and no blanks at its ends, and resembles no other type. */
const PLAIN_TEXT = /^"(?!(?:true|false|null|undefined|\(hidden\)|[-+.\d]+n?)")([^\\\s](?:[^\\]*[^\\\s])?)"$/;

export function queryIn(parameters: Parameters): GridQuery {
  const find: string[] = [];
  while (parameters[`find${find.length + 1}`]) {
    find.push(parameters[`find${find.length + 1}`]!);
  }
  const offset = /^\d{1,15}$/.test(parameters.offset ?? '') ? Number(parameters.offset) : 0;
  return { by: parameters.by ?? '', find, offset };
}

interface GridProps {
  readonly grid: Grid;
  readonly parameters: Parameters;
}

/** Shows a page of the rows of a table, below the fields that look some up. */
export function TableGrid({ grid, parameters }: GridProps) {
  const { columns, rows, hiddenColumns, moreColumns } = grid;
  const place = withoutGrid(parameters);
  const keyLength = grid.indexes[0]!.fields.length;
  const classes = columns.map((_, i) =>
    rows.some(({ cells }) => isNumber(cells[i])) &&
    rows.every(({ cells }) => isNumber(cells[i]) || (cells[i]?.type ?? 'null') === 'null')
      ? 'number'
      : undefined,
  );
  const sorted = grid.indexes.find(({ name }) => name === grid.by)!.fields[0];
  return (
    <div class="grid">
      <LookUp grid={grid} parameters={parameters} />
      <Pager grid={grid} parameters={parameters} />
      {rows.length > 0 && (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: what scrolls has to be reached by keyboard
        <section class="scroll" aria-label={`Rows of ${grid.table}`} tabIndex={0}>
          <table>
            <thead>
              <tr>
                {columns.map((name, i) => (
                  <th key={i} scope="col" class={classes[i]} aria-sort={name === sorted ? 'ascending' : undefined}>
                    {name}
                  </th>
                ))}
                <th scope="col">
                  <span class="unseen">History</span>
                </th>
              </tr>
            </thead>
            <tbody>
              {rows.map(({ path, cells }) => (
                <tr key={path}>
                  {cells.map((cell, i) =>
                    i < keyLength ? (
                      <th key={i} scope="row" class={classes[i]}>
                        <a
                          class="row"
                          href={linkTo('state', { ...place, path })}
                          title={path}
                          tabIndex={i === 0 ? undefined : -1}
                        >
                          <Cell value={cell} />
                        </a>
                      </th>
                    ) : (
                      <td key={i} class={classes[i]}>
                        <Cell value={cell} />
                      </td>
                    ),
                  )}
                  <td>
                    <a
                      class="past"
                      href={linkTo('history', { in: parameters.in, path })}
                      aria-label={`History of ${path}`}
                    >
                      history
                    </a>
                  </td>
                </tr>
              ))}
            </tbody>
          </table>
        </section>
      )}
      {hiddenColumns.length > 0 && <p class="kind">Hidden by the service: {hiddenColumns.join(', ')}</p>}
      {moreColumns > 0 && (
        <p class="kind">{countText(moreColumns)} more columns. Open a row to see all of its fields.</p>
      )}
    </div>
  );
}

function isNumber(cell: Shown | null | undefined): boolean {
  return cell?.type === 'number' || cell?.type === 'bigint';
}

function Cell({ value }: { readonly value: Shown | null }) {
  if (value === null) {
    return null;
  }
  const { type, text } = value;
  const plain = (type === 'date' ? /^Date\((\d{4}-.*)\)$/ : PLAIN_TEXT).exec(text)?.[1] ?? text;
  const isAbsent = type === 'null' || type === 'undefined' || type === 'hidden';
  return (
    <code class={isAbsent ? 'cell absent' : 'cell'} title={plain.length > 30 ? plain : undefined}>
      {plain}
    </code>
  );
}

/** A choice of the index, and an input for each of its fields. */
function LookUp({ grid, parameters }: GridProps) {
  const [{ by, find }, setTyped] = useState<Pick<Grid, 'by' | 'find'>>(grid);
  const submitted = useRef('');
  const answered = JSON.stringify([grid.by, grid.find]);
  // The back button changes the look-up too. The answer to this form must leave alone what was typed since.
  useEffect(() => {
    if (answered !== submitted.current) {
      setTyped(grid);
    }
    submitted.current = '';
  }, [answered]);
  const fields = grid.indexes.find(({ name }) => name === by)?.fields ?? [];
  const gap = fields.findIndex((_, i) => !find[i]);
  const show = (name: string, texts: readonly string[]) => {
    submitted.current = JSON.stringify([name, texts]);
    const given = Object.fromEntries(texts.map((text, i) => [`find${i + 1}`, text]));
    location.hash = linkTo('state', { ...withoutGrid(parameters), path: grid.table, by: name, ...given });
  };
  const submit = (event: SubmitEvent) => {
    event.preventDefault();
    show(by, gap < 0 ? find : find.slice(0, gap));
  };
  const choose = (name: string) => {
    setTyped({ by: name, find: [] });
    show(name, []);
  };
  return (
    <form class="question" aria-label={`Find rows of ${grid.table}`} onSubmit={submit}>
      {grid.indexes.length > 1 && (
        <label>
          Index
          <select value={by} onChange={({ currentTarget }) => choose(currentTarget.value)}>
            {grid.indexes.map(({ name, fields }) => (
              <option key={name} value={name}>
                {name || 'Key'} ({fields.join(', ')})
              </option>
            ))}
          </select>
        </label>
      )}
      {fields.map((field, i) => (
        <label key={i}>
          {field}
          <input
            type="search"
            value={find[i] ?? ''}
            disabled={gap >= 0 && i > gap}
            placeholder={gap >= 0 && i > gap ? `needs ${fields[i - 1]}` : 'any'}
            maxLength={MAX_FIND_LENGTH}
            autoComplete="off"
            autoCapitalize="off"
            spellcheck={false}
            onInput={({ currentTarget: { value } }) =>
              setTyped({ by, find: fields.map((_, each) => (each === i ? value : (find[each] ?? ''))) })
            }
          />
        </label>
      ))}
      <button type="submit">Find</button>
    </form>
  );
}

function Pager({ grid: { offset, limit, count, size, rows, find }, parameters }: GridProps) {
  const last = Math.max(0, Math.ceil(count / limit) - 1) * limit;
  const [hasEarlier, hasLater] = [offset > 0, offset + limit < count];
  const button = (name: string, isEnabled: boolean, to: number) => (
    <button
      type="button"
      aria-disabled={!isEnabled}
      onClick={() => {
        if (isEnabled) {
          location.hash = linkTo('state', { ...parameters, offset: to > 0 ? `${to}` : undefined });
        }
      }}
    >
      {name}
    </button>
  );
  const counted = `${countText(count)} ${find.length > 0 ? 'matching ' : ''}${count === 1 ? 'row' : 'rows'}`;
  const range = rows.length < count ? `${countText(offset + 1)}–${countText(offset + rows.length)} of ` : '';
  return (
    <div class="pager">
      <p role="status">
        {size === 0
          ? 'The table is empty.'
          : count === 0
            ? 'No matching rows. Text is case-sensitive, and matches from its start. Dates are in UTC.'
            : range + counted}
      </p>
      {(hasEarlier || hasLater) && (
        <span>
          {button('First', hasEarlier, 0)}
          {button('Previous', hasEarlier, offset - limit)}
          {button('Next', hasLater, offset + limit)}
          {button('Last', hasLater, last)}
        </span>
      )}
    </div>
  );
}
