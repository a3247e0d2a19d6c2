import { type Observation, Observer } from '../../observe/mod.ts';
import { PlatformError } from '../../platform/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import { show } from './show.ts';

/**
 * Prints the observed state of the component in a directory as JSON: `<directory> describe --json`.
 * @param select returns the component, or undefined if there is none
 */
export async function showObserved(
  line: CommandLine,
  select: (observation: Observation) => object | undefined,
): Promise<number> {
  const [directory, command, ...more] = line.words;
  if (directory === undefined || command !== 'describe' || more.length > 0) {
    throw new UsageError('--json and --watch go with `<directory> describe`');
  }
  const observer = new Observer(nativePlatform(), { directories: [directory] });
  return show(line, () => {
    const observation = observer.observe();
    const data = select(observation);
    if (data === undefined) {
      throw nothingFound(observation, [directory]);
    }
    return { data, text: `${JSON.stringify(data, undefined, 2)}\n` };
  });
}

/** Creates the error for a command line whose directories do not contain the requested component. */
export function nothingFound({ problems }: Observation, directories: readonly string[]): PlatformError {
  return new PlatformError(
    'ENOENT',
    'observe',
    problems[0]?.reason ?? `nothing was found in ${directories.join(' and ')}`,
  );
}
