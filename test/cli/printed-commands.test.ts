import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { parseArguments } from '../../src/cli/arguments.ts';
import { COMMANDS } from '../../src/cli/commands.ts';

const SOURCES = new URL('../../../src/', import.meta.url);
/** An outcome in the log, which must stay as it is for replays. The worker adds the members before it prints it. */
const COMPLETED_LATER = 'kit/host/machine/effect-requests.ts: effects resume';

/** The commands in the strings of a source file, without `aeron`. Placeholders and interpolated values become `_`. */
function commandsIn(source: string): string[] {
  const text = source
    .replace(/^\s*(\/\/|\/?\*).*$/gm, '')
    .replace(/ \/[^/\n]+\/\.exec\(/g, '')
    .replace(/['"`] \+\n\s*['"`]/g, '')
    .replace(/\$\{[^{}]*\}|<[\w -]+>/g, '_')
    .replaceAll("'_'", '_');
  return [...text.matchAll(/(?:[`(]|[\w:] '|\w: )aeron ([a-z][a-z-]*(?: [^`'"\\)\n;]*)?)/g)].map(([, command]) =>
    command!.replace(/[.,] .*/, '').replace(/ $/, ' _'),
  );
}

/** Checks name, flags, subcommand and the order of the arguments. Text may also just name a command, or one of its flags. */
async function check(line: string): Promise<void> {
  const [name, ...args] = line.split(' ');
  const command = COMMANDS.find(({ names }) => names.includes(name!));
  if (name === 'help' || args.join() === '--help') {
    return;
  }
  assert(command !== undefined, 'there is no such command');
  if (args.length === 0 || (args.length === 1 && command.flags?.[args[0]!.slice(2)] !== undefined)) {
    return;
  }
  const flags = Object.entries(command.flags ?? {}).map(([flag, declared]) => [
    flag,
    { ...declared, parse: (text: string) => /(^|:)_$/.test(text) || declared.parse(text, flag) },
  ]);
  const { words } = parseArguments(args, Object.fromEntries(flags));
  // Without a cluster, advice for production would act on the dev cluster.
  const first = /^\[(members|dir|backup|cluster-dir \| members)\]/;
  const expected = command.words.replace(first, args.includes('--target') ? '' : '<$1>');
  const required = expected.replace(/\[.*\]/, '').match(/<[^>]+>/g) ?? [];
  assert(words.length >= required.length, `it needs ${command.words}`);
  if (required[0] === '<members>') {
    assert.match(words[0]!, /^(_|\$MEMBERS)$|:\d/, 'the members come first');
  }
  const choices = /\[(\w+(?: [^|]*)? \| .* \| .*)\]/.exec(expected)?.[1]?.split(' | ');
  const subcommands = (await command.tool?.())?.commands ?? choices?.map((choice) => choice.split(' ')[0]);
  const subcommand = words[Math.min(required.length, 1)] ?? '_';
  // Subcommands that need the addresses of members are listed only in the details.
  const isRemote = subcommand.includes('-') && command.details?.split(/[ ,.]/).includes(subcommand);
  assert(
    subcommand === '_' || isRemote || (subcommands?.includes(subcommand) ?? true),
    `there is no subcommand ${subcommand}`,
  );
}

describe('The commands that messages suggest', () => {
  it('are accepted by the command line', async () => {
    const problems: string[] = [];
    let count = 0;
    for (const path of readdirSync(SOURCES, { recursive: true, encoding: 'utf8' }).filter((it) => it.endsWith('.ts'))) {
      const lines = commandsIn(readFileSync(new URL(path, SOURCES), 'utf8'));
      for (const line of lines.filter((each) => `${path}: ${each}` !== COMPLETED_LATER)) {
        count++;
        await check(line).catch(({ message }) => problems.push(`${path}: aeron ${line}: ${message}`));
      }
    }
    assert.deepEqual(problems, []);
    assert(count > 100, `only ${count} commands were found`);
  });

  it('are refused by this check if they are wrong', async () => {
    for (const line of [
      'effects resume',
      'effects _ continue',
      'cluster-tool _ mend',
      'skip _',
      'restore _ --into _',
      'mend',
    ]) {
      await assert.rejects(check(line), line);
    }
  });
});
