import type { LogView } from '../report.ts';
import type { Player } from './player.ts';
import { usePlayer } from './use-player.ts';

/** The number of entries that a row has room for, on a wide screen and on a narrow one. */
const WIDE = 40;
const NARROW = 16;
const TERM_COLOURS = 4;
const NO_LOG: LogView = { length: 0, committed: 0, terms: [] };
const isNarrow = matchMedia('(max-width: 600px)');

/** The ends of the members' logs, one below the other, so that equal entries are in one column. */
export function Logs({ player }: { readonly player: Player }) {
  usePlayer(player, () => [player.scene, player.story.members, isNarrow.matches]);
  const members = Array.from({ length: player.story.members }, (_, id) => player.scene?.members[id]);
  const columns = isNarrow.matches ? NARROW : WIDE;
  const first = Math.max(0, ...members.map((member) => (member?.log.length ?? 0) + 2 - columns));
  return (
    <section class="logs" aria-label="Logs">
      <h3>
        Logs
        <small>
          <i class="cell" /> written <i class="cell committed" /> committed
          <span class="word">, a colour for each term</span>
        </small>
      </h3>
      {members.map((member, id) => {
        const log = member?.log ?? NO_LOG;
        return (
          <div key={id} class={`log ${member?.role}`}>
            <span>
              <span class="word">Member </span>
              {id}
            </span>
            <div aria-hidden="true">
              {Array.from({ length: columns }, (_, column) => (
                <Cell key={first + column} log={log} index={first + column} />
              ))}
            </div>
            <span title={`${log.committed} of its ${log.length} entries are committed`}>
              {log.committed} of {log.length}
            </span>
          </div>
        );
      })}
    </section>
  );
}

function Cell({ log, index }: { readonly log: LogView; readonly index: number }) {
  if (index >= log.length) {
    return <i class="cell empty" />;
  }
  const term = log.terms.findLast(({ firstIndex }) => firstIndex <= index);
  return (
    <i class={`cell term-${(term?.id ?? 0) % TERM_COLOURS} ${index < log.committed ? 'committed' : ''}`}>
      {term?.firstIndex === index && term.id}
    </i>
  );
}
