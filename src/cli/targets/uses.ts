/* The commands whose use of a cluster depends on their arguments. Every command loads this file, so it imports no components. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { didYouMean, printable, withSlashes } from '../../agrona/internal.ts';
import { UsageError } from '../arguments.ts';
import type { ClusterUse, ClusterUseOf } from '../command.ts';

/** The subcommands of `aeron cluster-tool` that work over the network. */
const REMOTE_TOOL = /^(snapshot|suspend|resume|shutdown|abort|transfer-leadership|confirm-time|list-members)$/;

/** `[directory ...]`. Without arguments, these commands discover all local processes, whatever AERON_TARGET says. */
export const observesMembers: ClusterUseOf = ({ words, flags }) =>
  words.length === 0 && flags['target'] !== undefined ? { takes: 'directories' } : undefined;

/** `[directory ...]`, or a cluster that the console follows. */
export const showsMembers: ClusterUseOf = (line) => {
  const use = observesMembers(line) && ({ takes: 'directories', readsRemotely: true } as const);
  return line.flags['members'] === undefined ? use : listsMembers(line.words.length > 0);
};

function listsMembers(hasDirectory: boolean): ClusterUse {
  if (hasDirectory) {
    throw new UsageError('takes either --members or a directory; remove one');
  }
  return { takes: '--members' };
}

/** `[dir] [path]`. A path into the state has slashes only in keys, as in files.get("a/b"). */
export const readsState: ClusterUseOf = ({ words: [first = '', ...rest], flags }) => {
  const isOfCluster = (flags['target'] ?? flags['members']) !== undefined;
  const hasDirectory = /^[^([]*\//.test(withSlashes(first)) || (!isOfCluster && existsSync(first)) || rest.length > 0;
  if (flags['members'] !== undefined) {
    return listsMembers(hasDirectory);
  }
  return hasDirectory ? undefined : { takes: 'directory', readsRemotely: true };
};

/** A dry run reads the cluster as `aeron state` does. */
export const callsService: ClusterUseOf = ({ flags }) =>
  flags['dry-run'] === true && flags['members'] === undefined
    ? { takes: 'directory', readsRemotely: true, isQuietInDev: true }
    : { takes: '--members', isQuietInDev: true };

/** `[dir] [statement]`. A statement may have slashes too. */
export const queriesState: ClusterUseOf = (line) => {
  const [first = '', ...rest] = line.words;
  if (rest.length > 1 || (rest.length > 0 && /^(select|with)$/i.test(first))) {
    throw new UsageError('takes the statement as one argument; put it in double quotes');
  }
  if (rest.length > 0 && /^\s*(select|with)\s/i.test(first) && !existsSync(first)) {
    throw new UsageError('takes the directory first, and then the statement');
  }
  const isStatement = rest.length === 0 && /\s|^select\b/i.test(first) && !existsSync(first);
  return readsState(isStatement ? { ...line, words: [] } : line);
};

/** `[dir] <other.ts>`. */
export const replaysLog: ClusterUseOf = ({ words, flags }) =>
  words.length < (flags['new-rules'] ? 1 : 2) && (flags['target'] !== undefined || /\.\w+$/.test(words[0] ?? ''))
    ? { takes: 'directory' }
    : undefined;

/** `[cluster-dir | members] <command> ...`. */
export const runsClusterTool: ClusterUseOf = async ({ words: [first = '', second = ''], flags }) => {
  const { commands } = (await import('../../cluster/tool/mod.ts')).CLUSTER_TOOL;
  const isCommand = (word: string): boolean => REMOTE_TOOL.test(word) || commands.includes(word);
  if (isCommand(second) || !isCommand(first)) {
    if (flags['target'] !== undefined && second === '') {
      const advice = didYouMean(first, commands) || '; `aeron cluster-tool --help` lists them';
      throw new UsageError(`needs a command, not '${printable(first)}'${advice}`);
    }
    return isMemberList(first) ? { takes: 'members' } : undefined;
  }
  return { takes: REMOTE_TOOL.test(first) ? 'members' : 'cluster-directory' };
};

/** Tells members from a cluster directory. */
export function isMemberList(word: string): boolean {
  return /^[^/]+:\d+\|?$/.test(word) && !existsSync(word);
}

/** A gateway makes calls for strangers, so it never gets the operator's key from a target. */
export const SERVES_CLIENTS: ClusterUse = {
  takes: 'addresses',
  defaults({ credentials, origin }) {
    const keys = credentials ? ['gateway.key', 'client.key'].map((name) => join(dirname(credentials), name)) : [];
    return { credentials: keys.find((key) => existsSync(key)) ?? keys[0], origins: origin && [origin] };
  },
};
