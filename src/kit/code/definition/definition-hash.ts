import { type AnyService, accessOf, statedStrictness } from '../../definition/mod.ts';
import { hashOf } from '../../encoding/mod.ts';

/**
 * Hashes a version of a service: its limits, and the names and source texts of its functions. It cannot see what these call, nor
 * the validators.
 */
export function hashOfDefinition(service: AnyService, read = (source: string): unknown => source): number {
  const { state, commands, queries, timers, migrate, topics, limits, effects, outcomes } = service;
  const strictness = statedStrictness(service);
  // Without effects, the hash is that of earlier releases.
  const hasEffects = Object.keys(effects).length > 0;
  const sources = [commands, queries, timers, migrate, ...(hasEffects ? [outcomes] : [])].map((functions) =>
    Object.entries(functions).map(([name, each]) => [
      name,
      read(String(typeof each === 'function' ? each : each.handle)),
    ]),
  );
  const histories = Object.entries(topics).map(([name, { history }]) => [name, history]);
  const rules = [commands, queries, topics].flatMap((part) =>
    Object.entries(part)
      .filter(([, each]) => accessOf(each) !== undefined)
      .map(([name, { access, when }]) => [name, access, read(String(when))]),
  );
  const later = [...(hasEffects ? [effects] : []), ...(strictness === undefined ? [] : [strictness])];
  return hashOf([read(String(state)), sources, histories, limits, ...rules, ...later], 0) >>> 0;
}
