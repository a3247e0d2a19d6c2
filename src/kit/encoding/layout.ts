import { compiled, USES_BEFORE_COMPILING } from './compile.ts';
import { setProperty } from './keys.ts';

type Plain = Record<string, unknown>;
type Make = (values: readonly unknown[]) => Plain;

/** Objects with more properties are usually dictionaries. */
export const MAX_LAYOUT_LENGTH = 48;
const MAX_NAME_LENGTH = 64;
/** The number of layouts that `extended` keeps. It then starts again. */
const MAX_KNOWN = 4096;

let knownCount = 0;

/**
 * The names of an object's properties, in their order. A layout that is used often creates its objects with compiled code,
 * which is several times faster than adding properties one by one. The objects are the same either way.
 */
export class Layout {
  readonly names: readonly string[];
  /** The names as `hashOfFields` needs them. */
  hashedWords: Int32Array | undefined = undefined;
  /** The names as `encode` writes them. */
  encodedNames: readonly Uint8Array[] | undefined = undefined;
  /** The encoding of the last name, if `extended` has added it. */
  lastBytes: Uint8Array | undefined = undefined;
  /** The last result of `extended`, which is the likeliest next one. */
  next: Layout | undefined = undefined;
  private compiled: Make | undefined = undefined;
  private useCount: number = 0;
  private longer: Map<string, Layout> | undefined = undefined;

  constructor(names: readonly string[]) {
    this.names = names;
  }

  /** Returns the layout with one more name. It is undefined for a repeated or long name, or one that may be an array index. */
  extended(name: string): Layout | undefined {
    this.next = this.longer?.get(name) ?? this.add(name);
    return this.next;
  }

  /** @param values one for each name */
  make(values: readonly unknown[]): Plain {
    if (this.compiled !== undefined) {
      return this.compiled(values);
    }
    const { names } = this;
    if (++this.useCount === USES_BEFORE_COMPILING && names.length <= MAX_LAYOUT_LENGTH) {
      this.compiled = compile(names);
    }
    const object: Plain = {};
    for (let i = 0; i < names.length; i++) {
      setProperty(object, names[i]!, values[i]);
    }
    return object;
  }

  private add(name: string): Layout | undefined {
    if (name.length > MAX_NAME_LENGTH || /^\d/.test(name) || this.names.includes(name)) {
      return undefined;
    }
    if (++knownCount > MAX_KNOWN) {
      starts = newStarts();
      knownCount = 0;
    }
    const layout = new Layout([...this.names, name]);
    this.longer = (this.longer ?? new Map()).set(name, layout);
    return layout;
  }
}

let starts = newStarts();

function newStarts(): readonly Layout[] {
  return Array.from({ length: 8 }, () => new Layout([]));
}

/** Returns a layout without names. Objects at the same depth are often alike, so each depth has its own `next`. */
export function emptyLayout(depth: number): Layout {
  return starts[depth & 7]!;
}

/**
 * Names come from peers, and appear only as JSON strings.
 *
 * The objects come from a constructor, which has the name and the prototype of `Object`. If most objects of a literal survive a
 * garbage collection, as the rows of a bulk load do, V8 allocates all later ones in the old generation, where they are costly.
 */
function compile(names: readonly string[]): Make | undefined {
  if (names.includes('__proto__')) {
    return undefined;
  }
  return compiled(`
    function Object(values) { ${names.map((name, i) => `this[${JSON.stringify(name)}] = values[${i}];`).join(' ')} }
    Object.prototype = {}.constructor.prototype;
    return (values) => new Object(values);`);
}
