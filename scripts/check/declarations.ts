import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { parseAst } from 'rolldown/parseAst';

/** A name at the top level of a declaration file. The name of a whole module is '*'. */
export interface Declaration {
  /** The path of the file, '#' and the name. */
  readonly id: string;
  /** The other declarations that its signature mentions. */
  readonly mentions: () => Declaration[];
}

type Statement = ReturnType<typeof parseAst>['body'][number];
type Lookup = () => Declaration | undefined;

/** The fields of syntax nodes that refer to a declaration. */
const REFERENCES: ReadonlySet<string> = new Set(['typeName', 'exprName', 'superClass', 'expression', 'left']);

/** Reads the `.d.ts` files that the compiler has written. */
export class DeclarationFile {
  static readonly #files = new Map<string, DeclarationFile>();
  readonly #path: string;
  readonly #exports = new Map<string, Lookup>();
  readonly #imports = new Map<string, Lookup>();
  readonly #statements = new Map<string, object[]>();

  static of(path: string): DeclarationFile {
    return DeclarationFile.#files.getOrInsertComputed(path, () => new DeclarationFile(path));
  }

  private constructor(path: string) {
    this.#path = path;
    for (const statement of parseAst(readFileSync(path, 'utf8'), { lang: 'dts' }).body) {
      this.#read(statement);
    }
  }

  /** The exported names, without those that come from other packages. */
  exports(): Map<string, Declaration> {
    return new Map(
      [...this.#exports].flatMap(([name, lookUp]) => {
        const declaration = lookUp();
        return declaration === undefined ? [] : [[name, declaration] as const];
      }),
    );
  }

  #read(statement: Statement): void {
    if (statement.type === 'ImportDeclaration') {
      for (const each of statement.specifiers) {
        const name = each.type === 'ImportSpecifier' ? nameOf(each.imported) : '*';
        this.#imports.set(each.local.name, () => this.#from(statement.source.value, name));
      }
    } else if (statement.type === 'ExportAllDeclaration') {
      const { exported, source } = statement;
      const names = exported ? [nameOf(exported)] : [...this.#beside(source.value).#exports.keys()];
      for (const name of names) {
        this.#exports.set(name, () => this.#from(source.value, exported ? '*' : name));
      }
    } else if (statement.type === 'ExportNamedDeclaration') {
      const { declaration, source, specifiers } = statement;
      for (const name of declaration ? this.#declare(declaration) : []) {
        this.#exports.set(name, () => this.#local(name));
      }
      for (const { local, exported } of specifiers) {
        const name = nameOf(local);
        this.#exports.set(nameOf(exported), () => (source ? this.#from(source.value, name) : this.#local(name)));
      }
    } else {
      this.#declare(statement);
    }
  }

  /** Returns the names that a statement declares. */
  #declare(statement: Statement): string[] {
    const parts = statement.type === 'VariableDeclaration' ? statement.declarations : [statement];
    return parts.flatMap((part) => {
      const name = 'id' in part && part.id?.type === 'Identifier' ? part.id.name : undefined;
      if (name === undefined) {
        return [];
      }
      this.#statements.getOrInsert(name, []).push(part);
      return [name];
    });
  }

  #local(name: string): Declaration | undefined {
    const statements = this.#statements.get(name);
    return statements === undefined
      ? this.#imports.get(name)?.()
      : { id: `${this.#path}#${name}`, mentions: () => [...this.#mentionedIn(statements)] };
  }

  #from(specifier: string, name: string): Declaration | undefined {
    if (!specifier.startsWith('.')) {
      return undefined;
    }
    const file = this.#beside(specifier);
    return name === '*'
      ? { id: `${file.#path}#*`, mentions: () => [...file.exports().values()] }
      : file.#exports.get(name)?.();
  }

  #beside(specifier: string): DeclarationFile {
    return DeclarationFile.of(resolve(dirname(this.#path), specifier.replace(/\.[jt]s$/, '.d.ts')));
  }

  *#mentionedIn(node: object): Generator<Declaration> {
    const fields = node as { type?: string; source?: { value: string }; qualifier?: { name: string } };
    const imported = fields.type === 'TSImportType' && this.#from(fields.source!.value, fields.qualifier?.name ?? '*');
    if (imported) {
      yield imported;
    }
    for (const [key, child] of Object.entries(node)) {
      const declaration = REFERENCES.has(key) && child?.type === 'Identifier' && this.#local(child.name);
      if (declaration) {
        yield declaration;
      } else if (typeof child === 'object' && child !== null) {
        yield* this.#mentionedIn(child);
      }
    }
  }
}

function nameOf(node: { readonly name: string } | { readonly value: string }): string {
  return 'name' in node ? node.name : node.value;
}
