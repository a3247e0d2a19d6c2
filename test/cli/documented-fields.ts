import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../scripts/run.ts';

/** Fields and their types: `errors[].count` is a `number`. */
type Fields = Map<string, string>;

/**
 * The fields of what a command prints with `--json`: those that docs/reference/tools.md names in a table, or those of the interface of
 * src/observe/observation.ts that it names.
 */
export function documentedFields(command: string): Fields {
  const text = readFileSync(join(ROOT, 'docs/reference/tools.md'), 'utf8');
  for (const [, name, type] of text.matchAll(/`(\S+)[^`]* --json`(?: prints)? an? `(\w+)`/g)) {
    if (name === command) {
      return fieldsOfInterface(type!, readFileSync(join(ROOT, 'src', 'observe', 'observation.ts'), 'utf8'));
    }
  }
  const section = text.split(/^### /m).find((part) => part.split('\n', 1)[0]!.includes(`\`${command}\``)) ?? '';
  return new Map([...section.matchAll(/^\| `([^`]+)` \| ([^|]+) \|/gm)].map(([, field, type]) => [field!, type!]));
}

/** The fields of an interface, with those of the interfaces that it names. */
function fieldsOfInterface(name: string, source: string, path = ''): Fields {
  const [, parent, body] = new RegExp(`^export interface ${name}(?: extends (\\w+))? {\n(.*?)^}`, 'ms').exec(source)!;
  const fields = [...body!.matchAll(/^ {2}readonly (\w+)\??: (?:readonly )?(.+?)(\[\])?;$/gm)].flatMap(
    ([, field, type, brackets = '']) => {
      const place = `${path}${field}${brackets}`;
      if (type!.endsWith('View') || type === 'Problem') {
        return [...fieldsOfInterface(type!, source, `${place}.`)];
      }
      return [[place, type!.startsWith("'") ? 'string' : type!] as const];
    },
  );
  return new Map([...(parent === undefined ? [] : fieldsOfInterface(parent, source, path)), ...fields]);
}

/** The fields that a value has, and their types, in the same form. */
export function fieldsOf(value: unknown, path = ''): Fields {
  if (Array.isArray(value)) {
    return new Map(value.flatMap((element) => [...fieldsOf(element, `${path}[]`)]));
  }
  if (typeof value === 'object' && value !== null) {
    const prefix = path === '' ? '' : `${path}.`;
    return new Map(Object.entries(value).flatMap(([name, field]) => [...fieldsOf(field, `${prefix}${name}`)]));
  }
  return new Map([[path, typeof value]]);
}
