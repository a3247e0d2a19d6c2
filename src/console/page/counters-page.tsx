import { useState } from 'preact/hooks';
import { countText } from '../view/mod.ts';
import type { Live } from './live.ts';
import { Table } from './table.tsx';

/** Shows all counters of all drivers, with explanations. */
export function CountersPage({ view, before }: Live) {
  const [words, setWords] = useState('');
  const wanted = words.toLowerCase().split(/\s+/);
  const old = countersOf(before);
  const counters = [...countersOf(view)].filter(([, { text }]) => wanted.every((word) => text.includes(word)));
  return (
    <>
      <label class="search">
        Search in names, explanations and directories
        <input type="search" value={words} onInput={({ currentTarget }) => setWords(currentTarget.value)} />
      </label>
      <Table
        caption="Counters"
        nothing={words === '' ? 'There is no driver on this machine.' : `No counters match '${words}'.`}
        heads={['Counter', '#Value', '#Change', 'Driver']}
        rows={counters.map(([key, { counter, directory }]) => {
          const change = counter.value - (old.get(key)?.counter.value ?? counter.value);
          return {
            key,
            cells: [
              <>
                {counter.label}
                <small>{counter.explanation}</small>
              </>,
              countText(counter.value),
              change === 0 ? '' : `${change > 0 ? '+' : ''}${countText(change)}`,
              <code key="driver">{directory}</code>,
            ],
          };
        })}
      />
    </>
  );
}

function countersOf({ machines }: Live['view']) {
  return new Map(
    machines.flatMap(({ observation }) =>
      (observation?.drivers ?? []).flatMap(({ directory, counters }) =>
        counters.map(
          (counter) =>
            [
              `${observation!.host}:${directory}/${counter.id}`,
              { counter, directory, text: `${counter.label} ${counter.explanation} ${directory}`.toLowerCase() },
            ] as const,
        ),
      ),
    ),
  );
}
