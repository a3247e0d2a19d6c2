import { useEffect, useState } from 'preact/hooks';
import { countText, type Level, type Shown } from '../view/mod.ts';

/** Collections with more entries than this have a field to search their keys. */
const FEW = 10;
/** The pause in typing after which a search starts. */
const TYPING_MS = 200;
const TYPES: Readonly<Record<string, string>> = { map: 'Map', set: 'Set', array: 'Array', table: 'Table' };

/** What the user wants to see of an open value. */
export interface Opened {
  readonly search: string;
  /** The offsets of the pages after the first, up to the one that is shown. */
  readonly offsets: readonly number[];
}

interface TreeProps {
  readonly path: string;
  readonly opened: ReadonlyMap<string, Opened>;
  /** What the console has answered for the open values: a level, or the reason why there is none. */
  readonly levels: ReadonlyMap<string, Level | string>;
  /** Opens a value, or closes it. */
  readonly onChange: (path: string, opened: Opened | undefined) => void;
  readonly historyOf: (path: string) => string;
  readonly stateOf: (path: string) => string;
}

/** Shows a page of the children of an open value, and below each open child its own. */
export function Tree(props: TreeProps) {
  const { path, opened, levels, onChange, historyOf, stateOf } = props;
  const level = levels.get(path);
  const { search, offsets } = opened.get(path)!;
  if (typeof level !== 'object') {
    return <p class="nothing">{level ?? '…'}</p>;
  }
  const { children, next, value } = level;
  const name = path || 'the state';
  return (
    <>
      {(value.size! > FEW || search !== '') && (
        <KeySearch name={name} search={search} onSearch={(typed) => onChange(path, { search: typed, offsets: [] })} />
      )}
      {children.length === 0 && <p class="nothing">{search === '' ? 'Empty.' : 'No matching keys.'}</p>}
      <ul>
        {children.map((child) => {
          const isOpen = child.path !== path && opened.has(child.path);
          const toggle = () => onChange(child.path, isOpen ? undefined : { search: '', offsets: [] });
          return (
            <li key={child.path}>
              <div class="entry">
                {child.value.type === 'table' ? (
                  <a class="opens" href={stateOf(child.path)}>
                    <code>{child.key}</code>
                  </a>
                ) : child.value.size || isOpen ? (
                  <button type="button" aria-expanded={isOpen} onClick={toggle}>
                    <code>{child.key}</code>
                  </button>
                ) : (
                  <code class="leaf">{child.key}</code>
                )}
                <Value value={child.value} isOpen={isOpen} />
                <a href={historyOf(child.path)} aria-label={`History of ${child.path}`}>
                  history
                </a>
              </div>
              {isOpen && (
                <div class="inside">
                  <Tree {...props} path={child.path} />
                </div>
              )}
            </li>
          );
        })}
      </ul>
      {(next !== undefined || offsets.length > 0) && (
        <p class="pager">
          <button
            type="button"
            aria-disabled={offsets.length === 0}
            aria-label={`Previous entries of ${name}`}
            onClick={() => onChange(path, { search, offsets: offsets.slice(0, -1) })}
          >
            Previous
          </button>
          <button
            type="button"
            aria-disabled={next === undefined}
            aria-label={`Next entries of ${name}`}
            onClick={() =>
              next !== undefined &&
              next > (offsets.at(-1) ?? 0) &&
              onChange(path, { search, offsets: [...offsets, next] })
            }
          >
            Next
          </button>
          <small>page {offsets.length + 1}</small>
        </p>
      )}
    </>
  );
}

/** Shows a value in one line. Of a large or open collection, it shows the size instead. */
function Value({ value: { type, text, size }, isOpen }: { readonly value: Shown; readonly isOpen: boolean }) {
  if (size === undefined || (!isOpen && size <= FEW && type !== 'table')) {
    return <code class={type === 'hidden' ? 'value kind' : 'value'}>{text}</code>;
  }
  const [one, many] =
    type === 'object' ? ['field', 'fields'] : type === 'table' ? ['row', 'rows'] : ['entry', 'entries'];
  return (
    <span class="value kind">
      {type !== 'object' && `${TYPES[type]}, `}
      {countText(size)} {size === 1 ? one : many}
    </span>
  );
}

interface KeySearchProps {
  readonly name: string;
  readonly search: string;
  readonly onSearch: (text: string) => void;
}

function KeySearch({ name, search, onSearch }: KeySearchProps) {
  const [typed, setTyped] = useState<string>();
  useEffect(() => {
    const timer = typed === undefined ? undefined : setTimeout(() => onSearch(typed), TYPING_MS);
    return () => clearTimeout(timer);
  }, [typed]);
  return (
    <input
      type="search"
      aria-label={`Search the keys of ${name}`}
      placeholder="Search keys"
      value={typed ?? search}
      maxLength={200}
      onInput={({ currentTarget }) => setTyped(currentTarget.value)}
    />
  );
}
