/*
 * `--profile`: where the time of our programs goes, by component. V8 samples each thread into a log, which it writes as it
 * goes, so the programs can be killed as usual.
 */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { SourceMap } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The components, by their folders. Code that they share counts for the one that has called it. */
const COMPONENTS: readonly (readonly [folder: RegExp, name: string])[] = [
  [/src\/driver\/(sender|streams\/network)\//, 'driver: sender'],
  [/src\/driver\/(receiver\/|media\/data-transport-poller)/, 'driver: receiver'],
  [/src\/driver\/conductor\//, 'driver: conductor'],
  [/src\/archive\/server\//, 'archive'],
  [/src\/cluster\/consensus\//, 'consensus module'],
  [/src\/cluster\/service\//, 'service container'],
  [/src\/cluster\/client\//, 'cluster client'],
  [/src\/kit\/client\//, 'client of the kit'],
  [/src\/kit\/(host|state)\//, 'service of the kit'],
];
/** Functions that sleep or yield. A sample cannot tell the two apart. */
const IDLE = /^(park|rest) |idle[\w-]*\.[jt]s/;
/** The states of V8 in a sample: 0 is JavaScript, and 1 the garbage collector. */
const GARBAGE_COLLECTOR = '1';

interface Code {
  readonly start: number;
  readonly end: number;
  readonly name: string;
}

let folder: string | undefined;

/** Makes the programs that are started from now on write profiles. */
export function beginProfiles(): void {
  folder = mkdtempSync(join(tmpdir(), 'aeron-profile-'));
  process.on('exit', () => rmSync(folder!, { recursive: true, force: true }));
}

/** The options of Node.js for one of our programs. */
export function profileOptions(): string[] {
  return folder === undefined ? [] : ['--prof', `--logfile=${join(folder, 'v8.log')}`];
}

/** Returns a table of the profiles that were written since the last call, and removes them. */
export function takeProfile(): string {
  const components = new Map<string, Map<string, number>>();
  for (const file of readdirSync(folder!).map((name) => join(folder!, name))) {
    for (const [component, innermost] of samplesIn(readFileSync(file, 'utf8'))) {
      const functions = components.get(component) ?? new Map<string, number>();
      components.set(component, functions.set(innermost, (functions.get(innermost) ?? 0) + 1));
    }
    rmSync(file);
  }
  const sum = (functions: Map<string, number>) => [...functions.values()].reduce((a, b) => a + b, 0);
  const all = [...components.values()].reduce((total, each) => total + sum(each), 0);
  const share = (count: number) => `${Math.round((100 * count) / all)} %`;
  const lines = [...components]
    .sort(([, a], [, b]) => sum(b) - sum(a))
    .filter(([, functions]) => sum(functions) >= all / 100)
    .map(([component, functions]) => {
      const first = [...functions].sort(([, a], [, b]) => b - a).slice(0, 3);
      return `    ${share(sum(functions)).padStart(5)}  ${component.padEnd(20)}${first.map(([name, count]) => `${name} ${share(count)}`).join(', ')}`;
    });
  return ['', '    samples of threads that were not idle, with the system calls of each function:', ...lines, ''].join(
    '\n',
  );
}

/** Yields the component and the innermost function of each sample in the last third of a log, which is after the warm-up. */
function* samplesIn(log: string): Generator<[string, string]> {
  const lines = log.split('\n').slice(0, -1);
  const ticks = lines.filter((line) => line.startsWith('tick,'));
  const fromUs = (2 / 3) * Number(ticks.at(-1)?.split(',')[2]);
  const codes: Code[] = [];
  const names = new Map<string, string | undefined>();
  const nameAt = (address: string) => {
    if (!names.has(address)) {
      const at = Number(address);
      names.set(address, codes.findLast(({ start, end }) => at >= start && at < end)?.name);
    }
    return names.get(address);
  };
  for (const fields of lines.map((line) => line.split(','))) {
    if (fields[0] === 'code-creation' && fields[6]?.includes(' file://')) {
      codes.push({ start: Number(fields[4]), end: Number(fields[4]) + Number(fields[5]), name: sourceOf(fields[6]) });
    } else if (fields[0] === 'tick' && Number(fields[2]) >= fromUs) {
      const stack = [fields[1]!, ...fields.slice(6)].flatMap((address) => nameAt(address) ?? []);
      if (fields[5] === GARBAGE_COLLECTOR) {
        yield ['garbage collector', 'V8'];
      } else if (stack.length > 0 && !stack.some((name) => IDLE.test(name))) {
        const [component] = stack.flatMap((name) => COMPONENTS.find(([path]) => path.test(name))?.[1] ?? []);
        yield [component ?? 'clients and loops', stack[0]!.split(' file:')[0] || 'anonymous'];
      }
    }
  }
}

const sourceMaps = new Map<string, SourceMap | undefined>();

/** Replaces the place in 'poll file:///…/dist/client.js:10:2' by the source file, if that is a file of the package. */
function sourceOf(code: string): string {
  const [, name, url, line, column] = /^(.*) (file:.*):(\d+):(\d+)$/.exec(code) ?? [];
  if (url !== undefined && !sourceMaps.has(url)) {
    const path = `${fileURLToPath(url)}.map`;
    const isBundled = url.includes('/dist/') && existsSync(path);
    sourceMaps.set(url, isBundled ? new SourceMap(JSON.parse(readFileSync(path, 'utf8'))) : undefined);
  }
  const entry = sourceMaps.get(url!)?.findEntry(Number(line) - 1, Number(column) - 1);
  return entry !== undefined && 'originalSource' in entry ? `${name} file:${entry.originalSource}` : code;
}
