import { execFile } from 'node:child_process';
import { join } from 'node:path';

/** The actions that an operator can trigger: commands of `aeron cluster-tool`. */
export const ACTIONS = ['snapshot', 'transfer-leadership', 'suspend', 'resume', 'shutdown', 'abort'] as const;
export type Action = (typeof ACTIONS)[number];

/** The timeout for an action. The tool itself waits up to 30 s for a snapshot. */
const TIMEOUT_MS = 60_000;

export interface ActionResult {
  readonly isDone: boolean;
  /** The output of the tool. */
  readonly text: string;
}

/** Performs an action on the leader in a cluster directory. The tool blocks, so it runs in a separate process. */
export function act(packageDirectory: string, clusterDirectory: string, action: Action): Promise<ActionResult> {
  const words = [join(packageDirectory, 'build', 'dist', 'aeron.js'), 'cluster-tool', clusterDirectory, action];
  return new Promise((resolve) => {
    execFile(process.execPath, words, { timeout: TIMEOUT_MS }, (error, stdout, stderr) => {
      resolve({ isDone: error === null, text: `${stdout}${stderr}`.trim() || (error?.message ?? 'done') });
    });
  });
}
