import type { FileSystem } from '../../../src/platform/mod.ts';
import type { Draw, SimulatedMember } from '../../../src/simulation/internal.ts';
import { copyMember } from '../../simulation/suites/cluster/copy-member.ts';
import type { Site } from './site.ts';

/**
 * What can happen to the disk of one member, with the faults that it is not combined with. No member present could know of a
 * rollback while the only other one with the calls is away.
 */
export const STORAGE_MISTAKES = {
  'rolled-back disk': ['reboot', 'partition'],
  'cloned volume': [],
  'flipped bit': [],
} as const;

/** Copies the files of a member as a VM snapshot does. Returns a function that puts them in the place of those of a dead member. */
export function imageOf({ world }: Pick<Site, 'world'>, source: SimulatedMember): (member: SimulatedMember) => void {
  const image = world.host(`image ${world.hosts.size}`, { addresses: [`10.0.9.${world.hosts.size}`] });
  copyMember(source.host, image);
  return (member) => {
    member.wipe();
    copyMember(image, member.host);
  };
}

/** Chooses a bit in any file of a member. Returns a function that flips it. */
export function chooseBit({ story }: Pick<Site, 'story'>, member: SimulatedMember, draw: Draw): () => void {
  const onDisk = <Result>(use: (files: FileSystem) => Result): Result => {
    const process = member.host.process('cosmic ray');
    const result = use(process.platform.files);
    process.kill();
    return result;
  };
  const usedLength = (files: FileSystem, path: string) =>
    files
      .readWhole(path)
      .subarray(0, 128 * 1024)
      .findLastIndex((byte) => byte !== 0) + 1;
  const [path, length] = onDisk((files) =>
    draw.pick(
      ['/archive', '/cluster']
        .flatMap((directory) => filesIn(files, directory))
        .map((path) => [path, usedLength(files, path)] as const)
        .filter(([, used]) => used > 0),
    ),
  );
  // Most of a sparse file means nothing, so the bit is near a byte that is in use.
  const used = onDisk((files) =>
    [...files.readWhole(path).subarray(0, length)].flatMap((byte, at) => (byte ? at : [])),
  );
  const [offset, bit] = [Math.min(length - 1, draw.pick(used) + draw.pick([0, 0, 1, 2, 5])), draw.between(0, 7)];
  return () =>
    onDisk((files) => {
      if (offset < (files.stat(path)?.length ?? 0)) {
        story.tell(`bit ${bit} at ${offset} of ${path} flips on member ${member.id}`);
        const file = files.open(path, 'r+');
        file.write(Uint8Array.of(files.readWhole(path)[offset]! ^ (1 << bit)), 0, 1, offset);
        file.close();
      }
    });
}

/** Mark files are left out: they describe a running process, and each start replaces them. */
function filesIn(files: FileSystem, directory: string): string[] {
  return files
    .list(directory)
    .filter((name) => !/-mark\b/.test(name))
    .map((name) => `${directory}/${name}`)
    .flatMap((path) => (files.stat(path)?.kind === 'directory' ? filesIn(files, path) : path));
}
