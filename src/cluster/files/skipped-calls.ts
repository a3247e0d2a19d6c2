import type { MemberDirectory } from './member-directory.ts';

/** Adds the calls that another member skips to those of a directory. */
export function addSkippedCalls(directory: MemberDirectory, text: string | undefined): void {
  const known = directory.read('skipped-calls')?.split(/\s+/) ?? [];
  const added = (text?.match(/\d+\.\d+/g) ?? []).filter((call) => !known.includes(call));
  if (added.length > 0) {
    directory.replace('skipped-calls', `${[...known, ...added].join('\n')}\n`);
  }
}
