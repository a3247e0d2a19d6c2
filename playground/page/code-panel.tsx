import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { type AddressBar, EXAMPLE } from './address-bar.ts';
import { Editor } from './editor.tsx';
import type { Player } from './player.ts';
import { usePlayer } from './use-player.ts';

/** The pause in typing after which the code runs. */
const PAUSE_MS = 600;

/** The code of service and client, and what is wrong with it. */
export function CodePanel({ player, addressBar }: { readonly player: Player; readonly addressBar: AddressBar }) {
  usePlayer(player, () => [player.problem, player.story.source, addressBar.opened, addressBar.foreign]);
  const { opened, foreign } = addressBar;
  const [source, setSource] = useState(opened.source);
  const typing = useRef<ReturnType<typeof setTimeout>>(undefined);
  const panel = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    clearTimeout(typing.current);
    setSource(opened.source);
  }, [opened]);
  useEffect(() => {
    // On a phone, the question would be below the empty cluster.
    if (foreign !== undefined) {
      panel.current!.scrollIntoView({ block: 'nearest' });
    }
  }, [foreign]);
  const onEdit = (edited: string) => {
    setSource(edited);
    clearTimeout(typing.current);
    typing.current = setTimeout(() => player.edit(edited), PAUSE_MS);
  };
  const { problem } = player;
  return (
    <section class="panel code" aria-label="Code" ref={panel}>
      <h2>
        Your service <small>It runs as you type.</small>
        {source !== EXAMPLE && (
          <button type="button" onClick={() => addressBar.openExample()}>
            Back to the example
          </button>
        )}
      </h2>
      {foreign !== undefined && (
        <div class="notice" role="alert">
          This address brings code that somebody else may have written. Nothing runs until you have read it and agree.
          <button type="button" class="main" onClick={() => addressBar.accept()}>
            Run this code
          </button>
        </div>
      )}
      <Editor source={source} isReadOnly={foreign !== undefined} wrongLine={problem?.line} onEdit={onEdit} />
      {problem !== undefined && (
        <p class="problem" role="alert">
          {problem.line !== undefined && <b>Line {problem.line}: </b>}
          {problem.text}
        </p>
      )}
    </section>
  );
}
