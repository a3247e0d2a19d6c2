/**
 * # platform/traits
 *
 * What tools may expect of the operating system. This needs no native code, so a command can ask before it loads any.
 */

// The console's page imports types from a module that uses this one, and is checked without those of Node.js.
declare const process: { readonly platform: string };

const IS_UNIX: boolean = process.platform !== 'win32';

/** Whether there are /bin/sh, file modes and owners, and symbolic links for every user. */
export function hasUnixTools(): boolean {
  return IS_UNIX;
}

/** Whether a child process has aborted, as V8 does when its memory is full. Without signals, Node.js exits with 134. */
export function hasAborted(code: number | null, signal: string | null): boolean {
  return IS_UNIX ? ['SIGABRT', 'SIGTRAP', 'SIGILL'].includes(signal ?? '') : code === 134;
}

/** Whether a child process was killed. Windows tells only the killer: others see the exit code 1, or -1 after Stop-Process. */
export function wasKilled(code: number | null, signal: string | null): boolean {
  return signal === 'SIGKILL' || (!IS_UNIX && (code === 1 || code === 0xffffffff));
}

/** Whether a word is a path such as C:\data, whose colon is that of neither a URL nor an address such as c:9000. */
export function startsWithDrive(word: string): boolean {
  return !IS_UNIX && /^(\\\\\?\\)?[a-z]:[\\/]/i.test(word);
}

/** Puts a word of a suggested command into the quotes that the shells of this system remove. */
export function inShellQuotes(word: string): string {
  return IS_UNIX
    ? `'${word.replaceAll("'", `'\\''`)}'`
    : `"${word.replace(/(\\*)"/g, '$1$1\\"').replace(/\\+$/, '$&$&')}"`;
}
