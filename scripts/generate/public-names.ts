import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

/** The names that programs, scripts and operators use of this package. None of them may go: see docs/reference/compatibility.md. */
export interface PublicNames {
  /**
   * What can be imported from each entry. `values` has those that exist when a program runs, and `types` all of them, as well
   * as the members of classes and interfaces of the entries for users: `Aeron.addPublication`.
   */
  readonly exports: Readonly<Record<string, { readonly values: readonly string[]; readonly types: readonly string[] }>>;
  /** `component option property variable`, with the last two where they exist. */
  readonly options: readonly string[];
  /** Commands of `aeron`, and `command word` for each flag, argument and subcommand in their help. */
  readonly commands: readonly string[];
  readonly metrics: readonly string[];
  readonly errorCodes: readonly string[];
}

interface Manifest {
  readonly exports: Readonly<Record<string, { readonly types: string; readonly default: string }>>;
  readonly bin: { readonly aeron: string };
}

/** The entries whose classes and interfaces are made for programs, and not for other parts of the package. */
const USER_ENTRIES = ['.', './launch', './simulation', './kit', './kit/testing', './kit/http', './kit/browser'];

/** Collects the names from a checkout that is built, with bundles if it has them. */
export async function publicNames(root: string): Promise<PublicNames> {
  const { exports, bin } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as Manifest;
  const entries = Object.entries(exports).filter(([entry]) => !entry.endsWith('.json'));
  const names: Record<string, { values: string[]; types: string[] }> = {};
  for (const [entry, { default: code, types }] of entries) {
    names[entry] = {
      values: await valuesOf(join(root, code)),
      types: typesOf(join(root, types), USER_ENTRIES.includes(entry)),
    };
  }
  const reference = join(root, 'docs/reference');
  return {
    exports: names,
    options: optionsIn(readFileSync(join(reference, 'configuration.md'), 'utf8')),
    commands: commandsOf(join(root, bin.aeron)),
    metrics: firstColumn(join(reference, 'metrics.md')),
    errorCodes: firstColumn(join(reference, 'errors.md')),
  };
}

async function valuesOf(code: string): Promise<string[]> {
  const module = (await import(pathToFileURL(code).href)) as Record<string, unknown>;
  return sorted(
    Object.entries(module).flatMap(([name, value]) =>
      Object.prototype.toString.call(value) === '[object Module]'
        ? [name, ...Object.keys(value as object).map((member) => `${name}.${member}`)]
        : [name],
    ),
  );
}

export interface Declaration {
  readonly file: string;
  readonly name: string;
}

function typesOf(entry: string, hasMembers: boolean): string[] {
  return sorted(
    [...exportsOf(entry)].flatMap(([name, declaration]) => [
      name,
      ...(hasMembers ? [...membersOf(declaration)].map((member) => `${name}.${member}`) : []),
    ]),
  );
}

/** The exports of a file with types, and where each of them is declared. */
export function exportsOf(file: string): Map<string, Declaration> {
  const text = textOf(file);
  const found = new Map<string, Declaration>();
  for (const [, from] of text.matchAll(/^export \* from '(.+?)';/gm)) {
    for (const [name, declaration] of exportsOf(besides(file, from!))) {
      found.set(name, declaration);
    }
  }
  for (const [, name] of text.matchAll(/^export (?:type )?\* as (\w+) from/gm)) {
    found.set(name!, { file, name: name! });
  }
  for (const [, list, from] of text.matchAll(/^export (?:type )?\{([^}]*)\}(?: from '(.+?)')?;/gm)) {
    for (const [, source, name = source] of list!.matchAll(/(?:type )?\b(\w+)(?: as (\w+))?(?:,|\s*$)/g)) {
      const target = from === undefined ? undefined : exportsOf(besides(file, from)).get(source!);
      found.set(name!, target ?? { file, name: source! });
    }
  }
  for (const [, name] of text.matchAll(
    /^export (?:declare )?(?:abstract )?(?:const|class|function|interface|type|let) (\w+)/gm,
  )) {
    found.set(name!, { file, name: name! });
  }
  return found;
}

/** The public members of a class or an interface, also of those that it extends or is another name for. */
function membersOf({ file, name }: Declaration): Set<string> {
  const text = textOf(file);
  const [, heritage = '', body = ''] =
    new RegExp(
      `^(?:export )?(?:declare )?(?:abstract )?(?:class|interface) ${name}\\b(.*)\\{\\n([\\s\\S]*?)^\\}`,
      'm',
    ).exec(text) ?? [];
  const [, alias = ''] = new RegExp(`^(?:export )?(?:declare )?type ${name} = (\\w+)(?:<.*>)?;`, 'm').exec(text) ?? [];
  const members = [...body.matchAll(/^ {4}(?:static |readonly |abstract |get |set )*(\w+)\b/gm)]
    .map(([, member]) => member!)
    .filter((member) => !['private', 'protected', 'constructor', 'new'].includes(member));
  const parents = `${heritage} ${alias}`.match(/\b[A-Z]\w+/g) ?? [];
  return new Set([
    ...members,
    ...parents.flatMap((parent) => {
      const declaration = visibleIn(file, text, parent);
      return declaration === undefined || (declaration.file === file && parent === name)
        ? []
        : [...membersOf(declaration)];
    }),
  ]);
}

function visibleIn(file: string, text: string, name: string): Declaration | undefined {
  for (const [, list, from] of text.matchAll(/^import (?:type )?\{([^}]*)\} from '(\..+?)';/gm)) {
    const source = new RegExp(`\\b(\\w+) as ${name}\\b`).exec(list!)?.[1] ?? name;
    if (new RegExp(`\\b${name}\\b`).test(list!)) {
      return exportsOf(besides(file, from!)).get(source);
    }
  }
  return new RegExp(`(?:class|interface|type) ${name}\\b`).test(text) ? { file, name } : undefined;
}

function besides(file: string, specifier: string): string {
  return resolve(dirname(file), specifier.replace(/\.[jt]s$/, '.d.ts'));
}

const texts = new Map<string, string>();

function textOf(file: string): string {
  const text = texts.get(file) ?? readFileSync(file, 'utf8').replace(/\/\*[\s\S]*?\*\//g, '');
  texts.set(file, text);
  return text;
}

function optionsIn(page: string): string[] {
  let component = '';
  const options = page.split('\n').flatMap((line) => {
    component = /^## ([\w ]+)/.exec(line)?.[1] ?? component;
    // Options without effect have a table of their own, whose first column is the component.
    const [, owner = component, name, knobs] = /^\| (?:([\w ]+) \| )?`(\w+)` \| ([^|]*)\|/.exec(line) ?? [];
    return name === undefined ? [] : [[owner, name, ...(knobs!.match(/[\w.]{3,}/g) ?? [])].join(' ')];
  });
  return sorted(options.filter((option) => !option.startsWith('Timeouts for a local network')));
}

function commandsOf(program: string): string[] {
  const help = (...words: string[]) =>
    execFileSync(process.execPath, [program, ...words, '--help'], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    });
  const commands = [...help('help').matchAll(/^ {2}([a-z][a-z-]+(?:, [a-z-]+)*) {2,}/gm)].flatMap(([, names]) =>
    names!.split(', '),
  );
  return sorted(
    commands.flatMap((command) => {
      const text = help(command);
      const words = text.matchAll(/(?<=[\s[`'(])(--?[a-zA-Z][a-z-]*|[a-z]+=)|^ {2,}([a-z][a-z-]*)(?= [^:\n]*:|:)/gm);
      // In the help of other commands, such a line is the wrapped description of a flag.
      const names = [...words].filter(([, flag]) => flag !== undefined || command.endsWith('-tool'));
      return [command, ...names.map(([, flag, subcommand]) => `${command} ${flag ?? subcommand}`)];
    }),
  );
}

/** The names in the first column of the tables of a page. */
function firstColumn(path: string): string[] {
  return sorted([...readFileSync(path, 'utf8').matchAll(/^\| `(\w+)` \|/gm)].map(([, name]) => name!));
}

function sorted(names: readonly string[]): string[] {
  return [...new Set(names)].sort();
}
