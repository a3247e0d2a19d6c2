import { type Dice, list, type Program } from '../program.ts';

/** The ways to reply, which `served` in project/services.mjs defines. */
const WAYS = list('offer | offerVector | claim | sendReply');

/** Each class lies between two limits of the client's channel: its MTU, its longest message, and the longest claim. */
const GRAMMAR = {
  way: WAYS,
  short: list('0 | 1 | 100 | 1343 | 1344'),
  fragmented: list('1345 | 1376 | 2000 | 4096 | 8160'),
  excessive: list('8161 | 20000 | 65440 | 65441 | 70000'),
  fitting: list('#short | #fragmented'),
};

const TEMPLATES = WAYS.flatMap((way) => [
  ...['#short', '#fragmented', '#excessive'].flatMap((length) =>
    list(`s.${way}(${length}) | { s.#way(#short); s.${way}(${length}); s.#way(#short); }
      s.orElse(s.${way}, s.offer, ${length}) | s.halving(s.${way}, ${length})`),
  ),
  ...list(`{ for (let i = 0; i < 20; i++) s.${way}(#fitting); } | { s.${way}(#fitting); s.close(); }
    { s.abort(#fitting); s.${way}(#short); } | { s.${way}(#short); throw new Error(); }`),
]);

export function replies(dice: Dice): Program {
  const steps = dice
    .steps(TEMPLATES, GRAMMAR)
    .map((step) => ({ ...step, via: dice.pick(['command', 'command', 'timer'] as const) }));
  return { host: 'served', setup: 'const state = undefined, limits = undefined;', steps };
}
