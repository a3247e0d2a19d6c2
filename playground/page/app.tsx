import { useState } from 'preact/hooks';
import { MAX_SEED, type Story } from '../story.ts';
import type { AddressBar } from './address-bar.ts';
import { Choice } from './choice.tsx';
import { Cluster } from './cluster.tsx';
import { CodePanel } from './code-panel.tsx';
import { Calls, Notes } from './lists.tsx';
import { Logs } from './logs.tsx';
import type { Player } from './player.ts';
import { PlayButton, Timeline, TraceHash } from './timeline.tsx';
import { usePlayer } from './use-player.ts';

/** The files that the simulated machines run. */
const PARTS = {
  'media driver': 'src/driver/driver-engine.ts',
  archive: 'src/archive/server/archive-engine.ts',
  'consensus module': 'src/cluster/consensus/consensus-module-engine.ts',
  service: 'src/kit/host/kit-service.ts',
  simulated: 'src/platform/simulated/mod.ts',
};

interface Props {
  readonly player: Player;
  readonly addressBar: AddressBar;
}

export function App({ player, addressBar }: Props) {
  usePlayer(player, () => [addressBar.complaint]);
  return (
    <>
      <header>
        <h1>
          <img src="logo.svg" alt="" width="28" height="28" />
          aeron-ts <span>playground</span>
        </h1>
        <Settings player={player} addressBar={addressBar} />
      </header>
      <main>
        <p class="intro">
          This is the code that runs in production. Each member has its <Source of="media driver" />,{' '}
          <Source of="archive" />, <Source of="consensus module" /> and <Source of="service" />; only network, disks and
          clocks are <Source of="simulated" />, in this tab.
        </p>
        {addressBar.complaint !== undefined && (
          <p class="notice" role="alert">
            {addressBar.complaint}
          </p>
        )}
        <section class="panel world" aria-label="Cluster">
          <Cluster player={player} />
          <Logs player={player} />
          <Timeline player={player} />
        </section>
        <CodePanel player={player} addressBar={addressBar} />
        <div class="lists">
          <Calls player={player} />
          <Notes player={player} />
        </div>
        <TraceHash player={player} />
      </main>
    </>
  );
}

/** The compact view, for a frame in another page. */
export function Embedded({ player, addressBar }: Props) {
  usePlayer(player, () => [player.story, player.isPlaying]);
  return (
    <main class="panel world">
      <Cluster player={player} />
      <Logs player={player} />
      <footer>
        <PlayButton player={player} />
        <span>
          This is <Source of="consensus module" text="production code" />
          <span class="word"> on simulated machines</span>.
        </span>
        <a href={`index.html${addressBar.hash}`} target="_top">
          Open the playground
        </a>
      </footer>
    </main>
  );
}

function Source({ of, text = of }: { readonly of: keyof typeof PARTS; readonly text?: string }) {
  return <span title={PARTS[of]}>{text}</span>;
}

function Settings({ player, addressBar }: Props) {
  usePlayer(player, () => [player.story, addressBar.foreign]);
  const [copied, setCopied] = useState<string>();
  const { story } = player;
  const begin = (change: Partial<Story>) =>
    player.open({ story: { ...story, actions: [], ...change }, atMs: undefined });
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(new URL(addressBar.hash, location.href).href);
      setCopied('Copied');
    } catch {
      setCopied('Copy the address bar');
    }
    setTimeout(() => setCopied(undefined), 2000);
  };
  return (
    <fieldset class="settings" aria-label="Story" disabled={addressBar.foreign !== undefined}>
      <Choice
        label="Members"
        options={[3, 5].map((value) => ({ value, text: `${value} members` }))}
        value={story.members}
        onChoose={(members) => begin({ members })}
      />
      <label>
        Seed
        <input
          type="number"
          required
          min={0}
          max={MAX_SEED}
          value={story.seed}
          onChange={({ currentTarget }) =>
            currentTarget.reportValidity() && begin({ seed: currentTarget.valueAsNumber })
          }
        />
      </label>
      <button type="button" onClick={() => begin({})}>
        Start again
      </button>
      <button type="button" aria-live="polite" onClick={copy}>
        {copied ?? 'Copy link'}
      </button>
    </fieldset>
  );
}
