import type { Progress } from '../../kit/history/mod.ts';
import { note } from '../output/history-output.ts';
import { ProgressBar } from '../output/progress-bar.ts';

const BAR_INTERVAL_MS = 100;
const LINE_INTERVAL_MS = 5000;

/** Shows a bar on a terminal, and an occasional line elsewhere, such as in the log of a job. */
export class TransferProgress extends ProgressBar {
  #shownMs: number = performance.now();

  /** @param progress in bytes; the total is 0 for a pipe */
  report(progress: Progress, text: string): void {
    const hasBar = process.stderr.isTTY && progress.total > 0;
    if (performance.now() - this.#shownMs < (hasBar ? BAR_INTERVAL_MS : LINE_INTERVAL_MS)) {
      return;
    }
    this.#shownMs = performance.now();
    if (hasBar) {
      this.show(progress, [text]);
    } else {
      note(progress.total > 0 ? `${text} (${Math.floor((100 * progress.done) / progress.total)}%)` : text);
    }
  }
}

export function rowsText(count: number): string {
  return `${count.toLocaleString('en-US')} ${count === 1 ? 'row' : 'rows'}`;
}
