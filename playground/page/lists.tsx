import type { Player } from './player.ts';
import { formatTime } from './timeline.tsx';
import { usePlayer } from './use-player.ts';

const ROWS = 6;

interface Props {
  readonly player: Player;
}

/** The latest calls of the client, with their answers. */
export function Calls({ player }: Props) {
  usePlayer(player, () => [player.recording, ...Object.values(player.recording.countsAt(player.timeMs))]);
  return (
    <section class="panel" aria-label="Calls">
      <h2>
        What the client sees <small>Each call is applied once.</small>
      </h2>
      <ol class="calls">
        {player.recording
          .callsAt(player.timeMs, ROWS)
          .reverse()
          .map(({ index, text, timeMs, answer }) => (
            <li key={index} class={answer?.kind ?? 'open'}>
              <code title={text}>{text}</code>
              <samp title={answer?.text}>{answer?.text ?? 'waits'}</samp>
              <small>{answer && `${Math.round(answer.timeMs - timeMs)} ms`}</small>
            </li>
          ))}
      </ol>
    </section>
  );
}

/** The latest actions and elections. A click on the time of one goes back to it. */
export function Notes({ player }: Props) {
  const count = () => player.recording.countsAt(player.timeMs).notes;
  usePlayer(player, () => [player.recording, count()]);
  return (
    <section class="panel" aria-label="Events">
      <h2>What has happened</h2>
      <ol class="notes">
        {player.recording.notes
          .slice(0, count())
          .map(({ timeMs, kind, text }, index) => (
            <li key={index} class={kind}>
              <button type="button" title="Go back to this moment" onClick={() => player.stopAt(timeMs)}>
                {formatTime(timeMs)}
              </button>
              <span>{text}</span>
            </li>
          ))
          .reverse()}
      </ol>
    </section>
  );
}
