import type { SimulatedHost } from '../../../../src/platform/simulated/mod.ts';
import { ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY } from '../../../../src/simulation/member-components.ts';

/** Copies the directories of a dead member to a host that has none, and syncs them, as an operator does who restores a member. */
export function copyMember(source: SimulatedHost, target: SimulatedHost): void {
  const reader = source.process('operator');
  const writer = target.process('operator');
  const from = reader.platform.files;
  const to = writer.platform.files;
  const directories = [CLUSTER_DIRECTORY, ARCHIVE_DIRECTORY];
  for (const directory of directories) {
    to.makeDirectories(directory);
    for (const name of from.list(directory).filter((each) => !/-mark\b/.test(each))) {
      if (from.stat(`${directory}/${name}`)?.kind === 'directory') {
        directories.push(`${directory}/${name}`);
        continue;
      }
      const content = from.readWhole(`${directory}/${name}`);
      const file = to.open(`${directory}/${name}`, 'wx+');
      file.write(content, 0, content.length, 0);
      file.sync(true);
      file.close();
    }
    to.syncDirectory(directory);
  }
  to.syncDirectory('/');
  reader.kill();
  writer.kill();
}
