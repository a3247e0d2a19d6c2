export function table(heads: readonly string[], rows: ReadonlyArray<readonly string[]>): string {
  const line = (cells: readonly string[]) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [line(heads), `|${'---|'.repeat(heads.length)}`, ...rows.map(line)].join('\n');
}

/** Prepares help text or a comment for a page in docs/reference: links paths of the manual, and escapes `<` outside code. */
export function prose(text: string): string {
  return text.replace(/`[^`]*`|<|\bdocs\/([\w/-]+\.md(?:#[\w-]+)?)/g, (found, page?: string) => {
    if (page !== undefined) {
      return `[${page}](../${page})`;
    }
    return found === '<' ? '&lt;' : found;
  });
}
