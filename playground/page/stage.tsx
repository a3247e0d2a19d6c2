import { useEffect, useRef } from 'preact/hooks';
import type { LinkCondition, MemberView } from '../report.ts';
import { CLIENT, type Link, linksOf, nameOf } from '../story.ts';
import { MessagePainter } from './message-painter.ts';
import { type Place, percent, placeOf, placeOn } from './places.ts';
import type { Player } from './player.ts';
import { usePlayer } from './use-player.ts';

/** What a click does to a link. */
export type Tool = 'cut' | 'slow';

/** The machines and their links, with the messages on a canvas above them. */
export function Stage({ player, tool }: { readonly player: Player; readonly tool: Tool }) {
  const canvas = useRef<HTMLCanvasElement>(null);
  useEffect(() => {
    const painter = new MessagePainter(canvas.current!);
    return player.subscribe(() => painter.paint(player));
  }, [player]);
  const { scene, story } = player;
  const links = linksOf(story.members).map((link, index) => {
    const condition = scene?.links[index] ?? 'fine';
    const verb = condition === tool ? 'mend' : tool;
    return { link, condition, verb, onClick: () => player.act({ verb, link }) } as const;
  });
  return (
    <div class={`stage of-${story.members}`}>
      {links.map((props) => (
        <Wire key={props.link.join()} members={story.members} {...props} />
      ))}
      <canvas ref={canvas} />
      {Array.from({ length: story.members }, (_, id) => (
        <Member key={id} player={player} id={id} view={scene?.members[id]} />
      ))}
      <Client player={player} />
      <Seeking player={player} />
    </div>
  );
}

interface WireProps {
  readonly link: Link;
  readonly members: number;
  readonly condition: LinkCondition;
  readonly verb: Tool | 'mend';
  readonly onClick: () => void;
}

function Wire({ link, members, condition, verb, onClick }: WireProps) {
  const [a, b] = link.map((machine) => placeOf(machine, members)) as [Place, Place];
  const ends = { x1: percent(a.x), y1: percent(a.y), x2: percent(b.x), y2: percent(b.y) };
  const label = `${{ cut: 'Cut', slow: 'Slow', mend: 'Mend' }[verb]} the link between ${link.map(nameOf).join(' and ')}`;
  return (
    <div class={`wire ${condition} to-${verb} ${link.includes(CLIENT) ? 'of-client' : ''}`}>
      <svg aria-hidden="true" onClick={onClick}>
        <line class="reach" {...ends} />
        <line {...ends} />
      </svg>
      <button type="button" style={at(placeOn(link, 0.5, members))} aria-label={label} title={label} onClick={onClick}>
        <svg viewBox="0 0 16 16" aria-hidden="true">
          <path d={(condition === 'fine' ? verb : condition) === 'cut' ? CROSS : HOURGLASS} />
        </svg>
      </button>
    </div>
  );
}

const CROSS = 'M4.5 4.5l7 7m0-7l-7 7';
const HOURGLASS = 'M5 3.5h6l-6 9h6z';

function Member({ player, id, view }: { readonly player: Player; readonly id: number; readonly view?: MemberView }) {
  const role = view?.role;
  const button = (verb: 'kill' | 'restart' | 'pause' | 'resume', text: string) => (
    <button
      type="button"
      class={verb}
      aria-label={`${text} member ${id}`}
      onClick={() => player.act({ verb, member: id })}
    >
      {text}
    </button>
  );
  return (
    <section class={`member ${role}`} style={at(placeOf(id, player.story.members))} aria-label={`Member ${id}`}>
      <h3>
        <span>
          <span class="word">Member </span>
          {id}
        </span>
        <span class="role">{role}</span>
      </h3>
      <code title={view?.state}>{view?.state}</code>
      <div>
        {role === 'dead' ? button('restart', 'Restart') : button('kill', 'Kill')}
        {role !== 'dead' && (role === 'paused' ? button('resume', 'Resume') : button('pause', 'Pause'))}
      </div>
    </section>
  );
}

function Client({ player }: { readonly player: Player }) {
  const counts = () => player.recording.countsAt(player.timeMs);
  usePlayer(player, () => Object.values(counts()));
  const { calls, answers } = counts();
  return (
    <div class={`client ${calls - answers > 1 ? 'waits' : ''}`} style={at(placeOf(CLIENT, player.story.members))}>
      <b>Client</b>
      <small>{calls - answers > 1 ? `${calls - answers} wait` : `${answers} done`}</small>
    </div>
  );
}

function Seeking({ player }: { readonly player: Player }) {
  usePlayer(player, () => [player.isSeeking && player.recording.endMs]);
  return player.isSeeking ? (
    <label class="seeking">
      The story plays up to here
      <progress max={player.timeMs} value={Math.max(0, player.recording.endMs)} />
    </label>
  ) : null;
}

function at({ x, y }: Place): { readonly left: string; readonly top: string } {
  return { left: percent(x), top: percent(y) };
}
