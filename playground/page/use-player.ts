import { useEffect, useRef, useState } from 'preact/hooks';
import type { Player } from './player.ts';

/** Renders a component again after those frames in which one of the selected values has changed. */
export function usePlayer(player: Player, select: () => readonly unknown[]): void {
  const [, setRenders] = useState(0);
  const latest = useRef({ select, values: select() });
  latest.current = { select, values: select() };
  useEffect(
    () =>
      player.subscribe(() => {
        if (latest.current.select().some((value, index) => value !== latest.current.values[index])) {
          setRenders((renders) => renders + 1);
        }
      }),
    [player],
  );
}
