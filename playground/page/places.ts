import { CLIENT, type Link } from '../story.ts';

/** A point of the stage, in shares of its width and height. */
export interface Place {
  readonly x: number;
  readonly y: number;
}

/** The members stand in a ring, with the client in its middle. */
const RINGS: Readonly<Record<number, { readonly client: Place; readonly members: readonly Place[] }>> = {
  3: {
    client: { x: 0.5, y: 0.58 },
    members: [
      { x: 0.5, y: 0.14 },
      { x: 0.83, y: 0.86 },
      { x: 0.17, y: 0.86 },
    ],
  },
  5: {
    client: { x: 0.5, y: 0.54 },
    members: [
      { x: 0.5, y: 0.13 },
      { x: 0.85, y: 0.4 },
      { x: 0.73, y: 0.87 },
      { x: 0.27, y: 0.87 },
      { x: 0.15, y: 0.4 },
    ],
  },
};

export function placeOf(machine: number, members: number): Place {
  const ring = RINGS[members]!;
  return machine === CLIENT ? ring.client : ring.members[machine]!;
}

/** The place at a share of the way from one machine to another. */
export function placeOn([from, to]: Link, share: number, members: number): Place {
  const [a, b] = [placeOf(from, members), placeOf(to, members)];
  return { x: a.x + (b.x - a.x) * share, y: a.y + (b.y - a.y) * share };
}

export function percent(share: number): string {
  return `${(share * 100).toFixed(2)}%`;
}
