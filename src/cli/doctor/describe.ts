import { emphasised, wrapped } from '../output/terminal.ts';
import type { Finding } from './facts.ts';
import type { Risk } from './risks.ts';

const ABOUT_RISKS =
  'Risks do not change the exit code. `serveMember` avoids them by default, except that it needs credentials from you: see docs/aeron/launching.md.';

/** Formats the findings and risks, one paragraph each, and a paragraph about what could not be checked. */
export function describe(
  findings: readonly Finding[],
  unchecked: readonly string[],
  risks: readonly Risk[] = [],
): string {
  const paragraphs = [
    ...findings.map(({ advice, cause, severity, what }) =>
      paragraphOf(severity, what, advice && cause ? bySentence(advice) : advice),
    ),
    ...risks.map(({ advice, appliesTo, what }) => paragraphOf('risk', `${what} (${appliesTo.join(', ')})`, advice)),
  ];
  const remarks = [...(risks.length > 0 ? [ABOUT_RISKS] : []), ...unchecked].map((sentence) =>
    wrapped(sentence).join('\n'),
  );
  return `${[...(findings.length === 0 ? ['Nothing is wrong.'] : []), ...paragraphs, ...remarks].join('\n\n')}\n`;
}

function paragraphOf(kind: string, what: string, advice: string | undefined): string {
  const text = wrapped(`${kind}: ${what}`).join('\n').replace(kind, emphasised);
  return advice === undefined ? text : `${text}\n    ${advice}`;
}

/** Gives each sentence a line. Wrapping could break a command, which is there to be copied. */
function bySentence(advice: string): string {
  return advice.replace(/\. (?=[A-Z`])/g, '.\n    ');
}
