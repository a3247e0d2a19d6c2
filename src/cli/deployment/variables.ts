/** A line of a .env file that is neither blank nor a comment. */
export interface VariableLine {
  /** From 1. */
  readonly number: number;
  /** Empty, like the value, unless the line has the form NAME=value. */
  readonly name: string;
  readonly value: string;
}

export function variableLinesOf(text: string): VariableLine[] {
  return text.split(/\r\n?|\n/).flatMap((line, index) => {
    const [, name = '', value = ''] = /^([A-Za-z_]\w*)=(.*)$/s.exec(line.trim()) ?? [];
    return /^\s*(#|$)/.test(line) ? [] : [{ number: index + 1, name, value }];
  });
}

/** Warns of each value that seems to end in a comment. It prints no part of the value, which may be a secret. */
export function warnOfComments(lines: readonly VariableLine[], path: string): void {
  for (const { number, name } of lines.filter(({ value }) => /\s#/.test(value))) {
    console.error(
      `WARNING: in line ${number} of ${path}, the # and the text after it are part of the value of ${name}. ` +
        'If they are a comment, move it to a line of its own.',
    );
  }
}

export function variablesOf(lines: readonly VariableLine[]): Record<string, string> {
  return Object.fromEntries(lines.map(({ name, value }) => [name, value]));
}
