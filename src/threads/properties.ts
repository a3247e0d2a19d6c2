import { Option } from '../agrona/internal.ts';
import { derivedPlatform, type Environment, type Platform } from '../platform/mod.ts';

/** A property from the command line or from a properties file. */
export interface Property {
  readonly value: string;
  /** The origin of the value, for messages: '-Daeron.dir', or the path of a file. */
  readonly origin: string;
}

/** Properties by upstream's names, such as 'aeron.dir'. */
export type Properties = ReadonlyMap<string, Property>;

/**
 * Returns a platform whose environment contains the properties, which override variables: 'aeron.dir' overrides AERON_DIR.
 * Components look up all options there that are not set in code, including those of the clients that they create.
 * @param warn receives the warnings of the environment
 */
export function withProperties(
  platform: Platform,
  properties: Properties,
  warn = (text: string) => platform.environment.warn(text),
): Platform {
  const { environment } = platform;
  const ofVariables = new Map([...properties].map(([name, property]) => [Option.variableOf(name), property]));
  const changes: Partial<Environment> = {
    get: (name) => ofVariables.get(name)?.value ?? environment.get(name),
    originOf: (name) => ofVariables.get(name)?.origin ?? environment.originOf(name),
    warn,
  };
  return derivedPlatform(platform, { environment: Object.assign(Object.create(environment), changes) });
}
