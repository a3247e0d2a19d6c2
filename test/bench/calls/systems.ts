import type { Stage } from '../../interop/stage.ts';

export const FLOOR = 'floor';

export interface System<Running> {
  readonly name: string;
  readonly start: (stage: Stage) => Promise<Running>;
}

/**
 * The floor, and the systems whose names contain any of the texts.
 * @throws Error when a text matches none
 */
export function selectSystems<T extends System<unknown>>(all: readonly T[], only: readonly string[]): Map<string, T> {
  const matches = ({ name }: T, text: string): boolean => name.toLowerCase().includes(text.toLowerCase());
  const unknown = only.find((text) => !all.some((system) => matches(system, text)));
  if (unknown !== undefined) {
    throw new Error(`--only is '${unknown}', and must be part of one of: ${all.map(({ name }) => name).join('; ')}`);
  }
  const wanted = all.filter((system) => only.length === 0 || [FLOOR, ...only].some((text) => matches(system, text)));
  return new Map(wanted.map((system) => [system.name, system]));
}
