interface Property {
  readonly key: string;
  readonly keyStart: number;
  readonly start: number;
  readonly end: number;
}

/** The whitespace of a file. Both are empty if it is all on one line. */
interface Layout {
  readonly newline: string;
  readonly indent: string;
}

/** Sets one value in the text of a valid JSON object, and leaves all other characters as they are. Creates missing parents. */
export function setJsonValue(text: string, path: readonly string[], value: unknown): string {
  const [, newline = '', indent = ''] = /(\r?\n)([ \t]*)"/.exec(text) ?? [];
  const layout = { newline, indent };
  let start = text.indexOf('{');
  let end = text.lastIndexOf('}') + 1;
  for (const [depth, key] of path.entries()) {
    const properties = propertiesOf(text, start);
    // Of duplicates, JSON.parse keeps the last.
    const found = properties.findLast((each) => each.key === key);
    if (found === undefined) {
      const nested = path.slice(depth + 1).reduceRight((inner, outer) => ({ [outer]: inner }), value);
      const last = properties.at(-1);
      if (last === undefined) {
        return text.slice(0, start) + format({ [key]: nested }, depth, layout) + text.slice(end);
      }
      const gap = text.slice(text.slice(0, last.keyStart).trimEnd().length, last.keyStart);
      const added = format(nested, depth + 1, gap.includes('\n') ? layout : { newline: '', indent: '' });
      return `${text.slice(0, last.end)},${gap}${JSON.stringify(key)}: ${added}${text.slice(last.end)}`;
    }
    ({ start, end } = found);
  }
  return text.slice(0, start) + format(value, path.length, layout) + text.slice(end);
}

/** @param objectStart the index of the opening brace */
function propertiesOf(text: string, objectStart: number): Property[] {
  const tokens = /"(?:[^"\\]|\\.)*"|[{}[\]]|[^\s"{}[\],:]+/g;
  tokens.lastIndex = objectStart + 1;
  const next = (): RegExpExecArray => tokens.exec(text)!;
  const nesting = ([token]: RegExpExecArray): number => Number('{['.includes(token)) - Number('}]'.includes(token));
  const properties: Property[] = [];
  for (let key = next(); key[0] !== '}'; key = next()) {
    const first = next();
    for (let depth = nesting(first); depth > 0;) {
      depth += nesting(next());
    }
    properties.push({ key: JSON.parse(key[0]), keyStart: key.index, start: first.index, end: tokens.lastIndex });
  }
  return properties;
}

/** As npm does, so that its next change of the file leaves these lines alone. */
function format(value: unknown, depth: number, { newline, indent }: Layout): string {
  return JSON.stringify(value, undefined, indent).replaceAll('\n', newline + indent.repeat(depth));
}
