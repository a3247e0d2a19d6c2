import { usageOf } from '../../src/cli/arguments.ts';
import { type Command, GROUPS } from '../../src/cli/command.ts';
import { COMMANDS } from '../../src/cli/commands.ts';
import { prose, table } from './markdown.ts';

/** Renders docs/reference/cli.md. */
export function cliReference(): string {
  const groups = Object.entries(GROUPS).flatMap(([name, title]) => [
    `## ${title}`,
    ...COMMANDS.filter(({ group }) => group === name).map(sectionOf),
  ]);
  return `# CLI

Generated from the command table by \`npm run generate\`.

Run commands with \`npx aeron\`, [in a project that has aeron-ts installed](../start/install.md#the-aeron-command). Unless stated otherwise, they exit with 0 on success and 1 on an error.

${groups.join('\n\n')}
`;
}

function sectionOf({ names, summary, words, flags = {}, details, example, exitCodes, tool }: Command): string {
  const [name, ...aliases] = names;
  const rows = Object.entries(flags).map(([key, flag]) => [`\`${usageOf(key, flag)}\``, prose(flag.description)]);
  return [
    `### aeron ${name}`,
    `${prose(summary[0]!.toUpperCase() + summary.slice(1))}.`,
    `    aeron ${name}${rows.length > 0 ? ' [flags]' : ''} ${words}`.trimEnd(),
    rows.length > 0 && table(['Flag', 'Description'], rows),
    details && prose(details),
    tool && `\`aeron ${name} --help\` lists its subcommands.`,
    aliases.length > 0 && `Aliases: \`${aliases.join('`, `')}\`.`,
    `Example: \`aeron ${example}\``,
    exitCodes && `Exit code ${prose(exitCodes)}.`,
  ]
    .filter(Boolean)
    .join('\n\n');
}
