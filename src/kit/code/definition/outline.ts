import { AeronError } from '../../../platform/mod.ts';
import { type AnyService, versionsOf } from '../../definition/mod.ts';
import { hashOf } from '../../encoding/mod.ts';
import { hashOfDefinition } from './definition-hash.ts';

/** Strings, property names, words and operators. */
const TOKEN = /(["'`])(?:\\.|(?!\1)[^\\])*\1|\.{3}|\.?[\w$]+|[-+*/%<>=!&|^?]/gs;
const VARIABLE = /^(?!(true|false|null)$)[a-zA-Z_$]/;

/** Describes a definition to another thread, which has to find it among the exports of a module. */
export interface Outline {
  /** Versions, names and limits. */
  readonly shape: readonly string[];
  readonly textHash: number;
  /** The hash of the text without the names of variables, which a bundler may choose differently in each file that it writes. */
  readonly logicHash: number | undefined;
}

export function outlineOf(service: AnyService): Outline {
  const versions = versionsOf(service);
  const logicOf = (source: string) =>
    source
      .replace(/\$\{[^}]*\}/g, '')
      .match(TOKEN)
      ?.filter((token) => !VARIABLE.test(token));
  return {
    shape: versions.flatMap(shapeOf),
    textHash: hashOf(
      versions.map((version) => hashOfDefinition(version)),
      0,
    ),
    logicHash: hashOf(
      versions.map((version) => hashOfDefinition(version, logicOf)),
      0,
    ),
  };
}

/**
 * Returns the one candidate that fits an outline.
 * @param where names the module in errors
 * @throws AeronError CONFIGURATION; COPY_DIFFERS if only the code of functions differs, which a compiler can cause too
 */
export function findOutlined(candidates: readonly AnyService[], wanted: Outline, where: string): AnyService {
  const all = [...new Set(candidates)].map((service) => ({ service, ...outlineOf(service) }));
  const shaped = all.filter(({ shape }) => difference(shape, wanted.shape) === undefined);
  const exact = shaped.filter(({ textHash }) => textHash === wanted.textHash);
  const found =
    exact.length > 0 ? exact : shaped.filter(({ logicHash }) => logicHash === (wanted.logicHash ?? logicHash));
  const { name } = candidates[0]!;
  if (shaped.length === 0) {
    throw new AeronError(
      'CONFIGURATION',
      `${where} exports another definition of '${name}' than the one that was given: only one of them has ` +
        `${difference(all[0]!.shape, wanted.shape)}. Import the definition from that module, and rebuild it if it is compiled`,
    );
  }
  if (found.length === 0) {
    throw new AeronError(
      'COPY_DIFFERS',
      `${where} exports '${name}' with other code than the definition that was given`,
    );
  }
  if (found.length > 1) {
    throw new AeronError(
      'CONFIGURATION',
      `${where} exports ${found.length} definitions of '${name}' that cannot be told apart; name a module that exports only the one to run`,
    );
  }
  return found[0]!.service;
}

function shapeOf({ version, commands, queries, timers, topics, limits }: AnyService): string[] {
  const names = Object.entries({ command: commands, query: queries, timer: timers, topic: topics }).flatMap(
    ([kind, named]) => Object.keys(named).map((name) => `${kind} '${name}'`),
  );
  const values = Object.entries(limits).map(([name, value]) => `limits.${name} = ${value}`);
  return [`version ${version}`, ...[...names, ...values].map((part) => `${part} in version ${version}`)];
}

function difference(a: readonly string[], b: readonly string[]): string | undefined {
  return a.find((part) => !b.includes(part)) ?? b.find((part) => !a.includes(part));
}
