import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { typescriptFiles } from '../check/imports.ts';
import { ROOT } from '../run.ts';
import { LIMITS } from './kit-limits.ts';
import { prose, table } from './markdown.ts';

/** The sections of the page, and the interfaces in src/ that they list. */
const SECTIONS = {
  defineService: 'Definition',
  'defineService: limits': 'ServiceLimits',
  effect: 'EffectOptions',
  serve: 'ServeOptions',
  connect: 'ConnectOptions',
  Calls: 'CallOptions',
  follow: 'FollowOptions',
  watch: 'WatchOptions',
  project: 'ProjectionOptions',
  'project, for a table': 'TableProjectionOptions',
  standby: 'StandbyOptions',
  handler: 'GatewayOptions',
  httpClient: 'HttpClientOptions',
  socketClient: 'SocketClientOptions',
  simulate: 'SimulateOptions',
};

/** Renders docs/reference/kit-options.md. */
export function kitReference(): string {
  const source = typescriptFiles(join(ROOT, 'src'))
    .map((file) => readFileSync(file, 'utf8'))
    .join('\n');
  const sections = Object.entries(SECTIONS).map(
    ([title, name]) => `## ${title}\n\n${table(['Option', 'Description'], optionsOf(name, source))}`,
  );
  return `# Kit options and limits

Generated from the option types and the table of limits by \`npm run generate\`.

## Limits

Options named \`limits.*\` belong to the definition. They affect results, so changing one is a code change.

${table(['Limit', 'Default', 'Option', 'When exceeded'], LIMITS)}

${sections.join('\n\n')}
`;
}

/** The properties of an interface with their doc comments, including inherited ones. */
function optionsOf(name: string, source: string): string[][] {
  const found = new RegExp(
    `^export interface ${name}(?:<[^{]*>)?(?: extends (?:Pick<)?(\\w+)(?:, ('[^>]*)>)?)? \\{\n(.*?)^\\}`,
    'ms',
  ).exec(source);
  if (found === null) {
    throw new Error(`src/ does not export the interface ${name}`);
  }
  const [, parent, picked, body] = found;
  const own = [...body!.matchAll(/^(?: {2}\/\*\*(.*?)\*\/\n)? {2}readonly (\w+)/gms)].map(
    ([, comment = '', option]) => {
      return [`\`${option}\``, prose(comment.replace(/\s*\n\s*\*? ?/g, ' ').trim())];
    },
  );
  const inherited = parent === undefined ? [] : optionsOf(parent, source);
  const kept = inherited.filter(([option]) => picked?.includes(option!.replaceAll('`', "'")) ?? true);
  // Required options, such as `members`, come first.
  return /^ {2}readonly \w+:/m.test(body!) ? [...own, ...kept] : [...kept, ...own];
}
