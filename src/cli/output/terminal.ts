import { readSync } from 'node:fs';
import { styleText } from 'node:util';

const HOME = '\u001b[H';
const CLEAR_LINE = '\u001b[K';
const CLEAR_BELOW = '\u001b[J';

/** Highlights a text if the terminal supports colours. NO_COLOR disables it. */
export function emphasised(text: string): string {
  return process.stdout.isTTY && process.stdout.hasColors() ? styleText('bold', text, { validateStream: false }) : text;
}

/** Wraps a text at word boundaries to the width of the terminal, minus `indentation`. */
export function wrapped(text: string, indentation = 0): string[] {
  const width = Math.max(40, (process.stdout.columns ?? 120) - indentation);
  return text.match(new RegExp(`\\S.{0,${width - 1}}(?=\\s|$)|\\S+`, 'g')) ?? [text];
}

/** Formats rows as lines with aligned columns. Numbers are right-aligned; IP addresses are not. */
export function aligned(rows: ReadonlyArray<readonly string[]>): string[] {
  const [head = [], ...others] = rows;
  const columns = head.map((title, i) => ({
    width: Math.max(title.length, ...others.map((row) => row[i]!.length)),
    isOfNumbers: others.every((row) => /^(?!(\d+\.){3})(-?\d.*)?$/.test(row[i]!)),
  }));
  const pad = (cell: string, i: number) => {
    const { isOfNumbers, width } = columns[i]!;
    return isOfNumbers ? cell.padStart(width) : cell.padEnd(width);
  };
  return rows.map((row) => row.map(pad).join('  ').trimEnd());
}

/** Replaces the content of the terminal with the beginning of a text, as much as fits. Changed lines are highlighted. */
export function redraw(text: string, previous: readonly string[]): string[] {
  const { columns, rows } = process.stdout;
  const lines = text.trimEnd().split('\n');
  const shown = lines.slice(0, rows - 1).map((line, i) => {
    const fitting = line.slice(0, columns);
    return `${previous[i] === undefined || previous[i] === line ? fitting : emphasised(fitting)}${CLEAR_LINE}\n`;
  });
  process.stdout.write(`${HOME}${shown.join('')}${CLEAR_BELOW}`);
  return lines;
}

let hasStatus = false;

/** Shows the progress of a long operation on a terminal, until something else is printed. */
export function showStatus(text: string): void {
  if (process.stderr.isTTY) {
    hasStatus = true;
    process.stderr.write(`${text.slice(0, process.stderr.columns - 1)}${CLEAR_LINE}\r`);
  }
}

/** Removes the last status. */
function clearStatus(): void {
  if (hasStatus) {
    hasStatus = false;
    process.stderr.write(CLEAR_LINE);
  }
}

export function print(text: string): void {
  clearStatus();
  process.stdout.write(text);
}

export function printError(line: string): void {
  clearStatus();
  console.error(line);
}

/** Prints pieces of text, with back pressure from the reader. */
export async function printAll(pieces: Iterable<string>): Promise<void> {
  for (const piece of pieces) {
    if (!process.stdout.write(piece)) {
      // `events.once` would throw when the reader has closed the output, which ends the process quietly instead.
      await new Promise((resolve) => process.stdout.once('drain', resolve));
    }
  }
}

/** Blocks until the user has entered a line. Returns undefined at the end of the input. */
export function readLine(descriptor = 0): string | undefined {
  const bytes: number[] = [];
  const byte = new Uint8Array(1);
  while (readByte(descriptor, byte)) {
    if (byte[0] === 0x0a) {
      return new TextDecoder().decode(Uint8Array.from(bytes));
    }
    bytes.push(byte[0]!);
  }
  return bytes.length === 0 ? undefined : new TextDecoder().decode(Uint8Array.from(bytes));
}

function readByte(descriptor: number, byte: Uint8Array): boolean {
  try {
    return readSync(descriptor, byte, 0, 1, null) === 1;
  } catch {
    return false;
  }
}
