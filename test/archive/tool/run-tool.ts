import { runArchiveTool } from '../../../src/archive/tool/mod.ts';
import type { Platform } from '../../../src/platform/mod.ts';

export interface Told {
  readonly exitCode: number;
  readonly out: string;
  readonly err: string;
}

/** Runs a command of the archive tool on `/archive`, and gives the same answer to all of its questions. */
export function runTool(platform: Platform, line: string, answer = 'y'): Told {
  const told = { out: '', err: '' };
  const exitCode = runArchiveTool(platform, ['/archive', ...line.split(' ')], {
    print: (text) => {
      told.out += text;
    },
    err: (text) => {
      told.err += `${text}\n`;
    },
    readLine: () => answer,
  });
  return { exitCode, ...told };
}
