import { AeronError, absolutePath, unlessRefused } from '../../agrona/internal.ts';
import { ClusterMarkFile, MemberDirectory, RecordingLog, readFilledHeader } from '../../cluster/files/mod.ts';
import type { Platform } from '../../platform/mod.ts';
import { clusterMembersOf, parseMembers } from '../member-addresses.ts';
import type { MemberOptions } from './member-options.ts';

const CATALOG = 'archive.catalog';

/**
 * Finds the directory of a member, and writes nothing. It is `<dir>/<name>`, or for `serveMember` `dir` itself if that has
 * the data of a member, as Java leaves it.
 *
 * @param service the name of a kit service
 * @throws AeronError CONFIGURATION if the member would start empty beside its data
 */
export function findMemberDirectory(
  { dir, member, node = {} }: MemberOptions,
  name: string,
  service: string | undefined,
  platform: Platform,
): MemberDirectory {
  const { files } = platform;
  const parent = absolutePath(platform, dir);
  const { clusterDir } = node.consensusModule ?? {};
  const { archiveDir } = node.archive ?? {};
  const usual = new MemberDirectory(files, absolutePath(platform, `${dir}/${name}`), clusterDir, archiveDir);
  if (clusterDir !== undefined || archiveDir !== undefined) {
    return usual;
  }
  const given = dataIn(parent, platform);
  if (files.exists(usual.root)) {
    if (given !== undefined) {
      platform.environment.warn(
        `${parent} has the data of a member, but this member uses ${usual.root}; move away the one that is obsolete`,
      );
    }
    return usual;
  }
  const refuse = (found: MemberDirectory, advice: string): never => {
    throw new AeronError(
      'CONFIGURATION',
      `${found.root} has the data of a member, and this one would start empty beside it. ${advice} To start without that data, ` +
        `create the directory ${usual.root}`,
    );
  };
  if ([RecordingLog.FILE_NAME, CATALOG].some((file) => readable(() => files.exists(`${parent}/${file}`)))) {
    refuse(new MemberDirectory(files, parent), 'Pass the directory that contains it as the option dir.');
  }
  if (given !== undefined) {
    const owner = memberIdOf(given, platform) ?? member;
    if (service !== undefined || given.has('service.json')) {
      refuse(given, `If it belongs to this service, name it ${name}, and pass its parent as the option dir.`);
    }
    return owner === member
      ? given
      : refuse(given, `It belongs to member ${owner}, and the option member is ${member}: correct one of the two.`);
  }
  const beside = (service === undefined ? foldersIn(parent, platform) : [])
    .map((folder) => dataIn(folder, platform))
    .find((each) => each !== undefined && isForeign(each) && memberIdOf(each, platform) === member);
  return beside === undefined ? usual : refuse(beside, `To use it, set the option dir to '${beside.root}'.`);
}

/** Marks data that another launcher has written, on the first start. It must precede `checkMemberCount`. */
export function adoptData(directory: MemberDirectory, { dir, members, node }: MemberOptions, platform: Platform): void {
  if (directory.root === absolutePath(platform, dir) && !directory.has('member-count')) {
    directory.replace('java-compatible', '');
    directory.replace('member-count', `${members.length}\n`);
  }
  if (directory.has('java-compatible')) {
    platform.environment.warn(
      'this member stays compatible with Java: it purges no log, and has the timeouts and the cluster time of Java. When no member ' +
        `will run Java again, delete ${directory.path('java-compatible')} on each, and restart them one at a time`,
    );
    if (node?.consensusModule?.clusterMembers === undefined) {
      platform.environment.warn(
        `this member assumes that aeron.cluster.members of Java is '${clusterMembersOf(parseMembers(members))}'. If it is not, Java ` +
          'members cannot catch up from this one: pass that value as the option node.consensusModule.clusterMembers',
      );
    }
  }
}

/** Java writes a shorter header over that of a service's mark file, and its tools then cannot read the file. */
export function leaveForJava(directory: MemberDirectory, { files }: Platform): void {
  if (directory.has('java-compatible')) {
    unlessRefused(() => files.remove(`${directory.clusterDir}/${ClusterMarkFile.filenameForService(0)}`));
  }
}

/** An operator may have moved a directory of `serveMember` aside on purpose. */
function isForeign(directory: MemberDirectory): boolean {
  return !directory.has('member-count') || directory.has('java-compatible');
}

/** Java lets programs choose the names of both folders. */
export function dataIn(root: string, platform: Platform): MemberDirectory | undefined {
  const folders = foldersIn(root, platform);
  const folderWith = (...names: string[]): string | undefined =>
    folders.find((folder) => names.some((name) => readable(() => platform.files.exists(`${folder}/${name}`))));
  // A repair takes these files away for a while.
  const clusterDir = folderWith(RecordingLog.FILE_NAME) ?? folderWith('joining');
  const archiveDir = folderWith(CATALOG) ?? (clusterDir && folderWith('archive-mark.dat'));
  const directory = new MemberDirectory(platform.files, root, clusterDir, archiveDir);
  return (clusterDir && archiveDir) || readable(() => directory.has('member-count')) ? directory : undefined;
}

function foldersIn(path: string, { files }: Platform): string[] {
  const names = readable(() => files.list(path)) ?? [];
  return names
    .map((name) => `${path}/${name}`)
    .filter((each) => readable(() => files.stat(each))?.kind === 'directory');
}

function memberIdOf({ clusterDir }: MemberDirectory, platform: Platform): number | undefined {
  const id = readFilledHeader(platform, `${clusterDir}/${ClusterMarkFile.FILENAME}`)?.memberId;
  return id !== undefined && id >= 0 ? id : undefined;
}

/** What is missing, forbidden or damaged, such as `lost+found`, is no data of this member. */
function readable<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
