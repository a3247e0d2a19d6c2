import { emphasised, wrapped } from '../output/terminal.ts';
import type { Finding } from './facts.ts';

/** Formats the findings, one paragraph each, and a paragraph about what could not be checked. */
export function describe(findings: readonly Finding[], unchecked: readonly string[]): string {
  const paragraphs = findings.map(({ advice, severity, what }) => {
    const text = wrapped(`${severity}: ${what}`).join('\n').replace(severity, emphasised);
    return advice === undefined ? text : `${text}\n    ${advice}`;
  });
  const remarks = unchecked.map((sentence) => wrapped(sentence).join('\n'));
  return `${[...(findings.length === 0 ? ['Nothing is wrong.'] : paragraphs), ...remarks].join('\n\n')}\n`;
}
