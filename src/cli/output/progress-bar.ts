import type { Progress } from '../../kit/history/mod.ts';

const BAR_WIDTH = 30;
const CLEAR_BELOW = '\u001b[J';
/** Lines are cut at the edge of the terminal, whatever the width of their characters. */
const NO_WRAP = '\u001b[?7l';
const WRAP = '\u001b[?7h';

/** Shows a bar, with some lines above it, below what a command has printed so far. It does so only on a terminal. */
export class ProgressBar implements Disposable {
  readonly #terminal: Pick<NodeJS.WriteStream, 'isTTY' | 'rows' | 'write'>;
  #isShown = false;

  constructor(terminal: Pick<NodeJS.WriteStream, 'isTTY' | 'rows' | 'write'> = process.stderr) {
    this.#terminal = terminal;
  }

  /** @param lines provisional results; as many as fit are shown, until the next call */
  show({ done, total }: Progress, lines: readonly string[] = []): void {
    if (!this.#terminal.isTTY || done >= total) {
      this.clear();
      return;
    }
    const filled = Math.floor((BAR_WIDTH * done) / total);
    const bar = `[${'#'.repeat(filled).padEnd(BAR_WIDTH, '-')}] ${Math.floor((100 * done) / total)}% of ${Math.ceil(total / 2 ** 20)} MiB`;
    const above = lines.slice(0, Math.max(0, (this.#terminal.rows || 24) - 4));
    const up = above.length === 0 ? '' : `\u001b[${above.length}A`;
    // The cursor returns to the first line, so that the next output replaces all of them.
    this.#terminal.write(`${CLEAR_BELOW}${NO_WRAP}${[...above, bar].join('\n')}${WRAP}\r${up}`);
    this.#isShown = true;
  }

  /** Removes the bar. Call it before printing. */
  clear(): void {
    if (this.#isShown) {
      this.#isShown = false;
      this.#terminal.write(CLEAR_BELOW);
    }
  }

  [Symbol.dispose](): void {
    this.clear();
  }
}
