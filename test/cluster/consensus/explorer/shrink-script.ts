import { Schedule } from './schedule.ts';

/** Returns the error that a script ends with; undefined if it passes. */
export function failureOf(lines: readonly string[]): Error | undefined {
  try {
    new Schedule().play(lines);
    return undefined;
  } catch (error) {
    return error as Error;
  }
}

/** The first line of the message, without its numbers. */
export function ruleOf(error: Error | undefined): string | undefined {
  return error?.message.replace(/-?\d+|\n.*/gs, '');
}

/** Removes ever smaller parts of a failing script, as long as it breaks the same rule. Its first line stays. */
export function shrinkScript(script: readonly string[], failure: Error): string[] {
  let lines = [...script];
  for (let before = Infinity; lines.length < before;) {
    before = lines.length;
    for (let length = lines.length >> 1; length > 0; length = length > 4 ? length >> 1 : length - 1) {
      for (let start = lines.length - length; start > 0; start -= length > 4 ? length : 1) {
        const shorter = lines.toSpliced(start, length);
        if (shorter.length < lines.length && ruleOf(failureOf(shorter)) === ruleOf(failure)) {
          lines = shorter;
        }
      }
    }
  }
  return lines;
}
