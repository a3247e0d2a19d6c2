import { useState } from 'preact/hooks';
import type { Scene } from '../report.ts';
import { CLIENT, type Deed, LAST_MS, linksOf } from '../story.ts';
import { Choice } from './choice.tsx';
import type { Player } from './player.ts';
import { Stage, type Tool } from './stage.tsx';
import { usePlayer } from './use-player.ts';

const LEGEND = { call: 'call, answer', entry: 'log entry', election: 'election', position: 'heartbeat' };

/** The cluster: how it is, in words and as a picture, and what one can do to it. */
export function Cluster({ player }: { readonly player: Player }) {
  usePlayer(player, () => [player.scene, player.canAct, player.story.members]);
  const [tool, setTool] = useState<Tool>('cut');
  const { scene, canAct } = player;
  const leader = scene && leaderOf(scene);
  const repairs = scene ? repairsOf(scene) : [];
  const [mood, headline] = headlineOf(player);
  const isolate = (member: number) =>
    linksOf(player.story.members)
      .filter((link) => link.includes(member) && !link.includes(CLIENT))
      .map((link): Deed => ({ verb: 'cut', link }));
  // Buttons that are only marked as disabled keep the focus of the keyboard.
  const button = (text: string, deeds: readonly Deed[], look?: string) => (
    <button
      type="button"
      class={look}
      aria-disabled={!canAct || deeds.length === 0}
      onClick={() => deeds.length > 0 && player.act(...deeds)}
    >
      {text}
    </button>
  );
  return (
    <>
      <div class="bar">
        <h2 class={`headline ${mood}`} aria-live="polite">
          {headline}
        </h2>
        <div class="deeds">
          {button('Kill the leader', leader === undefined ? [] : [{ verb: 'kill', member: leader }], 'main')}
          {button('Cut it off', leader === undefined ? [] : isolate(leader))}
          {button('Repair all', repairs)}
        </div>
      </div>
      <Stage player={player} tool={tool} />
      <div class="bar below">
        <ul class="legend" aria-label="Messages">
          {Object.entries(LEGEND).map(([kind, text]) => (
            <li key={kind} class={kind}>
              {text}
            </li>
          ))}
        </ul>
        <div class="tool">
          Click a link to
          <Choice<Tool>
            label="What a click does to a link"
            options={[
              { value: 'cut', text: 'cut it' },
              { value: 'slow', text: 'slow it' },
            ]}
            value={tool}
            onChoose={setTool}
          />
        </div>
      </div>
    </>
  );
}

/** The leader of the latest term. One that is cut off takes a while to notice that it no longer leads. */
function leaderOf({ members }: Scene): number | undefined {
  const leaders = members.flatMap(({ role, log }, id) => (role === 'leader' ? [{ id, term: log.terms.at(-1) }] : []));
  return leaders.sort((a, b) => (a.term?.id ?? 0) - (b.term?.id ?? 0)).at(-1)?.id;
}

function repairsOf({ members, links }: Scene): Deed[] {
  return [
    ...linksOf(members.length).flatMap((link, index): Deed[] =>
      links[index] === 'fine' ? [] : [{ verb: 'mend', link }],
    ),
    ...members.flatMap(({ role }, member): Deed[] =>
      role === 'dead' || role === 'paused' ? [{ verb: role === 'dead' ? 'restart' : 'resume', member }] : [],
    ),
  ];
}

function headlineOf({ scene, canAct, timeMs }: Player): [mood: 'fine' | 'warning' | 'alarm' | 'idle', text: string] {
  if (scene === undefined) {
    return ['idle', canAct ? 'The members start' : 'Nothing runs'];
  }
  if (!canAct) {
    return ['idle', timeMs >= LAST_MS ? 'The story ends here' : 'The story has stopped'];
  }
  const leader = leaderOf(scene);
  const majority = (scene.members.length + 1) / 2;
  const reaches = scene.members.map((_, id) => reachOf(scene, id));
  if (reaches.every((reach) => reach < majority)) {
    return ['alarm', 'No majority: calls wait'];
  }
  if (leader === undefined) {
    const isElecting = scene.members.some(({ role }) => !['follower', 'dead', 'paused'].includes(role));
    return ['warning', isElecting ? 'Electing a leader' : 'The leader is silent'];
  }
  return reaches[leader]! < majority ? ['warning', `Member ${leader} is cut off`] : ['fine', `Member ${leader} leads`];
}

/** The number of running members that a member can talk to, with itself. */
function reachOf({ members, links }: Scene, id: number): number {
  const runs = (machine: number) => !['dead', 'paused', undefined].includes(members[machine]?.role);
  const open = linksOf(members.length).filter((link, index) => links[index] !== 'cut' && link.every(runs));
  return runs(id) ? 1 + open.filter((link) => link.includes(id)).length : 0;
}
