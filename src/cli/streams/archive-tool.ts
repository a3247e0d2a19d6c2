import { runArchiveTool } from '../../archive/tool/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import type { CommandLine } from '../arguments.ts';
import { showObserved } from '../output/show-observed.ts';
import { print, printError, readLine, showStatus } from '../output/terminal.ts';

/** `aeron archive-tool <archive-dir> <command>`: upstream's `ArchiveTool`. */
export async function archiveTool(line: CommandLine): Promise<number> {
  if (line.flags.json || line.flags.watch) {
    return showObserved(line, ({ archives }) => archives[0]);
  }
  return runArchiveTool(nativePlatform(), line.words, {
    print,
    err: printError,
    onFile: showStatus,
    readLine,
  });
}
