import { AeronError, MIB, parentOf } from '../../agrona/internal.ts';
import { type MemberDirectory, readRepairNote } from '../../cluster/files/mod.ts';
import { changedMemberCount, memberCountFile, readMemberCount, writeMemberCount } from '../../cluster/protocol/mod.ts';
import type { Platform } from '../../platform/mod.ts';

/**
 * The space that a member needs in its Aeron directory: counters, the log that it writes or receives, and the
 * next log during an election.
 */
const MIN_MEMORY = 40 * MIB;

/**
 * Checks that the data belongs to a cluster with the same number of members. In a smaller cluster, this member may lack
 * entries that the removed members had; in a larger one, the new members could form a majority without any data.
 */
export function checkMemberCount(files: MemberDirectory, memberCount: number, platform: Platform): void {
  const { root: directory, clusterDir } = files;
  const before = readMemberCount(directory, platform);
  if (readRepairNote(files) === 'emptied') {
    // The file describes the log that was set aside.
    writeMemberCount(directory, { members: memberCount }, platform);
  } else if (before === undefined) {
    if (platform.files.exists(`${directory}/archive/archive.catalog`)) {
      const file = memberCountFile(directory);
      const ofJava = `\nIf Java has written the data, pass that directory itself to serveMember instead: dir: '${directory}'`;
      throw new AeronError(
        'CONFIGURATION',
        `${file} is missing or empty, although ${directory} has the data of a cluster. With a different number of members, data could be ` +
          `lost: write the number of members that the cluster had into the file, such as: echo ${memberCount} > ${file}` +
          (files.has('service.json') ? '' : ofJava),
      );
    }
    writeMemberCount(directory, { members: memberCount }, platform);
  } else if (before.members !== memberCount && changedMemberCount(directory, platform, clusterDir) === undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `${directory} has the data of a cluster of ${before.members} members, but the option members lists ${memberCount}, which could lose data: ` +
        'list the same members as before, or choose another dir. `aeron members` adds and removes members while the cluster runs',
    );
  }
}

export function checkMemory(aeronDirectoryName: string, { files }: Platform): void {
  const parent = parentOf(aeronDirectoryName);
  const free = files.exists(parent) ? files.usableSpace(parent) : Infinity;
  if (free < MIN_MEMORY) {
    throw new AeronError(
      'STORAGE_SPACE',
      `${parent} has ${Math.floor(free / MIB)} MiB of free space, and a member needs at least ${MIN_MEMORY / MIB}: give a container more with ` +
        "--shm-size=256m, or set the option node to { driver: { aeronDirectoryName: '...' } } with a directory on another file system",
    );
  }
}
