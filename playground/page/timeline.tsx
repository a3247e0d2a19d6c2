import { tickOf } from '../story.ts';
import { Choice } from './choice.tsx';
import { percent } from './places.ts';
import { type Player, SPEEDS } from './player.ts';
import { usePlayer } from './use-player.ts';

/** About half the time that a message needs from one machine to the next. */
const STEP_MS = 10;
/** The slider grows by this time. */
const SPAN_MS = 5000;
const SPEED_NAMES = ['slow motion', '⅕ speed', 'real time'];
const ICONS = {
  play: 'M4.5 2.5l9 5.5-9 5.5z',
  pause: 'M4 3h3v10H4zM9 3h3v10H9z',
  back: 'M3 3h2v10H3zM13 3v10L6 8z',
  forward: 'M11 3h2v10h-2zM3 3v10l7-5z',
};

interface Props {
  readonly player: Player;
}

export function formatTime(timeMs: number): string {
  return `${(tickOf(timeMs) / 1000).toFixed(2)} s`;
}

export function Timeline({ player }: Props) {
  usePlayer(player, () => [tickOf(player.timeMs), player.speed, player.story, player.recording.notes.length]);
  const { timeMs, seenMs, story, recording } = player;
  const spanMs = SPAN_MS * (1 + Math.floor(Math.max(timeMs, seenMs, story.actions.at(-1)?.atMs ?? 0) / SPAN_MS));
  const marks = [
    ...story.actions.map(({ atMs, verb }) => ({ atMs, kind: verb })),
    ...recording.notes.filter(({ kind }) => kind === 'leader').map(({ timeMs, kind }) => ({ atMs: timeMs, kind })),
  ];
  return (
    <div class="timeline">
      <div class="steps">
        <IconButton icon="back" label="Step back" onClick={() => player.stopAt(player.timeMs - STEP_MS)} />
        <PlayButton player={player} />
        <IconButton icon="forward" label="Step forward" onClick={() => player.stopAt(player.timeMs + STEP_MS)} />
      </div>
      <div class="track">
        <div aria-hidden="true">
          <b style={{ width: percent(seenMs / spanMs) }} />
          {marks.map(({ atMs, kind }, index) => (
            <i key={index} class={kind} style={{ left: percent(atMs / spanMs) }} />
          ))}
        </div>
        <input
          type="range"
          aria-label="Time"
          aria-valuetext={formatTime(timeMs)}
          max={spanMs}
          step={STEP_MS}
          value={tickOf(timeMs)}
          // The end of the slider would make it grow again and again.
          onInput={({ currentTarget }) => player.stopAt(Math.min(currentTarget.valueAsNumber, spanMs - STEP_MS))}
        />
      </div>
      <time>{formatTime(timeMs)}</time>
      <Choice
        label="Speed"
        options={SPEEDS.map((value, index) => ({ value, text: SPEED_NAMES[index]! }))}
        value={player.speed}
        onChoose={(speed) => {
          player.speed = speed;
          player.play();
        }}
      />
    </div>
  );
}

export function PlayButton({ player }: Props) {
  usePlayer(player, () => [player.isPlaying]);
  const toggle = () => (player.isPlaying ? player.stopAt(player.timeMs) : player.play());
  const { isPlaying } = player;
  return <IconButton icon={isPlaying ? 'pause' : 'play'} label={isPlaying ? 'Stop time' : 'Play'} onClick={toggle} />;
}

/** The proof that a story is the same run everywhere. */
export function TraceHash({ player }: Props) {
  const hashOf = () => (player.isPlaying ? undefined : player.recording.hashAt(player.timeMs));
  usePlayer(player, () => [hashOf(), player.isPlaying || tickOf(player.timeMs)]);
  const hash = hashOf();
  return (
    <p class="hash">
      The address of this page tells the whole story. It plays the same for everybody, and in{' '}
      <code>npm run simulate -- --story '&lt;address&gt;'</code>.{' '}
      {hash === undefined ? (
        'Stop time to see its trace hash.'
      ) : (
        <>
          Its trace hash at {formatTime(player.timeMs)} is <output aria-label="Trace hash">{hash}</output>.
        </>
      )}
    </p>
  );
}

function IconButton(props: {
  readonly icon: keyof typeof ICONS;
  readonly label: string;
  readonly onClick: () => void;
}) {
  return (
    <button type="button" class="icon" aria-label={props.label} title={props.label} onClick={props.onClick}>
      <svg viewBox="0 0 16 16" aria-hidden="true">
        <path d={ICONS[props.icon]} />
      </svg>
    </button>
  );
}
