/*
 * Completes a command line with the cluster that it means, so that a command sees the same arguments however the cluster was
 * named. The first of these decides: members or a directory on the line, --target, AERON_TARGET, the running `aeron dev`.
 * A recorded target is never used unless it is named.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { printable } from '../../agrona/internal.ts';
import { findDevCluster } from '../../dev/mod.ts';
import { startsWithDrive } from '../../platform/traits/mod.ts';
import { type CommandLine, type Target, UsageError } from '../arguments.ts';
import type { ClusterUse } from '../command.ts';
import { currentDirectory, localDirectories, NoLocalFiles } from './local-members.ts';
import { addressesOf, DEV, readProject, readTarget, usableTargets } from './target.ts';

type Line = CommandLine<Record<string, unknown>>;

/** Also names the cluster on the standard error. @throws UsageError */
export async function selectCluster(use: ClusterUse, line: Line): Promise<Line> {
  const listed = listedMembers(use, line);
  if (listed !== undefined) {
    return withListedMembers(use, line, listed);
  }
  refuseTargetAsWord(use, line);
  if (use.takes === 'backup' && isCompleteRestore(line)) {
    return line;
  }
  const named = namedTarget(line);
  const target = named ?? (use.takes === 'backup' ? undefined : devTarget());
  if (target === undefined) {
    refuseToGuess(use, line);
    return line;
  }
  if (named !== undefined || !use.isQuietInDev) {
    announce(target);
  }
  return withDefaults(use, { ...line, ...(await argumentsFor(use, line, target)) }, target);
}

function listedMembers({ takes }: ClusterUse, { words: [first = ''], flags }: Line): string | undefined {
  if (takes === '--members') {
    return (flags['members'] as string[] | undefined)?.join();
  }
  const hasPort = first.includes(':') && !startsWithDrive(first);
  return (takes === 'members' || takes === 'addresses') && hasPort ? first : undefined;
}

function isCompleteRestore({ words, flags }: Line): boolean {
  return words.length > 0 && flags['target'] === undefined && (flags['to'] ?? flags['check']) !== undefined;
}

/** AERON_TARGET applies only to its own members: another cluster must get neither its key nor its backup folder. */
function withListedMembers(use: ClusterUse, line: Line, listed: string): Line {
  const owns = (target: Target): boolean =>
    listed === target.members || listed.split(',').every((address) => addressesOf(target).includes(address.trim()));
  const owners = usableTargets().filter(owns);
  const target =
    line.flags['target'] === undefined
      ? owners.find(({ name }) => name === process.env['AERON_TARGET'])
      : namedTarget(line);
  if (target === undefined) {
    if (owners[0] !== undefined) {
      announceUnnamed(owners[0], line);
    }
    return line;
  }
  if (owns(target)) {
    announce(target);
  } else {
    console.error(printable(`Cluster: ${listed}, with the settings of target '${target.name}'`));
  }
  return withDefaults(use, line, target);
}

function namedTarget({ flags }: Line): Target | undefined {
  const flag = flags['target'] as string | undefined;
  const name = flag ?? (process.env['AERON_TARGET'] || undefined);
  if (name === undefined) {
    return undefined;
  }
  const origin = flag === undefined ? 'AERON_TARGET' : '--target';
  const target = name === DEV ? devTarget() : readTarget(readProject(), name, origin);
  if (target === undefined) {
    throw new UsageError(`${origin} is ${DEV}, but \`aeron dev\` is not running in this project; start it`);
  }
  return target;
}

export function devTarget(): Target | undefined {
  const dev = findDevCluster();
  return (
    dev && { name: DEV, root: dev.root, members: dev.members.join(), credentials: dev.credentials, data: dev.data }
  );
}

function announce(target: Target): void {
  console.error(printable(`Cluster: ${target.name} (${addressesOf(target).join(', ')})`));
}

/** Secured members ignore requests without a key, so the command would only time out. */
function announceUnnamed(target: Target, { flags }: Line): void {
  announce(target);
  if (target.credentials !== undefined && flags['credentials'] === undefined && !hasKeyInEnvironment()) {
    console.error(`WARNING: a secured cluster ignores requests without a key: add --target ${target.name}`);
  }
}

function hasKeyInEnvironment(): boolean {
  return Boolean(process.env['AERON_CREDENTIALS']?.trim());
}

/** `aeron rollback production` must not reach another cluster. */
function refuseTargetAsWord({ takes }: ClusterUse, { words: [first = ''], flags }: Line): void {
  const isMistaken = takes !== '--members' && flags['target'] === undefined && !existsSync(first);
  if (isMistaken && usableTargets().some(({ name }) => name === first)) {
    throw new UsageError(`'${first}' is a target; write --target ${first}`);
  }
}

/** Without targets, the command itself explains its first argument. */
function refuseToGuess({ takes }: ClusterUse, { words }: Line): void {
  const choices = usableTargets().map(({ name }) => `--target ${name}`);
  if (takes === '--members' || (choices.length > 0 && takes !== 'backup')) {
    const explicit = {
      '--members': '--members a:9000,b:9000',
      members: 'its members as the first argument',
      addresses: 'its members as the first argument',
    }[takes as string];
    const ways = [...choices, explicit ?? 'a directory as the first argument'].join(' or ');
    const typo = explicit === undefined && words[0] ? `there is no directory '${printable(words[0])}', and ` : '';
    throw new UsageError(
      `${typo}\`aeron dev\` is not running in this project; start it, or name a cluster with ${ways}`,
    );
  }
}

async function argumentsFor(use: ClusterUse, line: Line, target: Target): Promise<Partial<Line>> {
  try {
    return await argumentsTaken(use, line, target);
  } catch (error) {
    if (!(use.readsRemotely && error instanceof NoLocalFiles) || target.name === DEV) {
      throw error;
    }
    return { flags: { ...line.flags, members: [target.members] } };
  }
}

async function argumentsTaken({ takes }: ClusterUse, { words, flags }: Line, target: Target): Promise<Partial<Line>> {
  const { name } = target;
  const listMembers = `list the members from here: aeron members --target ${name}`;
  const readBackup = `make a copy with \`aeron backup --target ${name} --to backups\`, and pass backups as the directory`;
  switch (takes) {
    case 'members':
      return { words: [target.members, ...words] };
    case 'addresses':
      return { words: [addressesOf(target).join(), ...words] };
    case '--members':
      return { flags: { ...flags, members: addressesOf(target) } };
    case 'directory':
      return { words: [await currentDirectory(await localDirectories(target, readBackup)), ...words] };
    case 'directories':
      return { words: await localDirectories(target, listMembers) };
    case 'cluster-directory':
      return { words: [onlyClusterDirectory(await localDirectories(target, listMembers)), ...words] };
    case 'backup':
      return { words: backupOf(target, words) };
  }
}

function onlyClusterDirectory(directories: readonly string[]): string {
  const paths = directories.map((directory) => join(directory, 'cluster'));
  if (paths.length > 1) {
    throw new UsageError(`this command is for one member; instead of the target, name one of ${paths.join(', ')}`);
  }
  return paths[0]!;
}

function backupOf({ name, backup }: Target, words: readonly string[]): readonly string[] {
  if (name === DEV) {
    throw new UsageError('cannot restore into the running `aeron dev`; name another target, or a backup and --to');
  }
  if (words.length === 0 && backup === undefined) {
    throw new UsageError(
      `target '${name}' has no backup location; name the backup, or record it: aeron target add ${name} --backup <url>`,
    );
  }
  return words.length === 0 ? [backup!] : words;
}

function withDefaults(use: ClusterUse, line: Line, target: Target): Line {
  const { credentials, ...defaults } = { credentials: target.credentials, ...use.defaults?.(target, line.flags) };
  // Servers and CI get their key from the environment. That key is never meant for the dev cluster.
  const isOverridden = target.name !== DEV && hasKeyInEnvironment();
  return {
    ...line,
    flags: { ...defaults, ...line.flags },
    target: { ...target, credentials: isOverridden ? undefined : credentials },
  };
}
