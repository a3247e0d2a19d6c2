import { Layout } from '../encoding/mod.ts';
import type { Row } from './row-codec.ts';
import { type FieldTests, fieldTestsOf } from './zod-tests.ts';

/** What the tests of a schema need to stand in for it. */
export class ZodShortcut {
  readonly tests: FieldTests;
  private readonly layout: Layout;

  constructor(tests: FieldTests) {
    this.tests = tests;
    this.layout = new Layout(tests.names);
  }

  /**
   * Returns what `parse` would for a plain object. Like Zod, it reads each field once, in the order of the schema. If a test
   * fails, `parse` therefore gets a copy, so that no getter runs twice.
   */
  outputOf<Result>(given: Row, parse: (row: Row) => Result): Result | { readonly value: Row } {
    const { tests, layout } = this;
    const { names } = tests;
    if (!tests.isFlat || (!tests.ignoresOthers && hasOthers(given, names))) {
      return parse(given);
    }
    const values: unknown[] = names.slice();
    let present = names;
    let count = 0;
    for (const name of names) {
      const value = given[name];
      if (value !== undefined || name in given) {
        values[count++] = value;
      } else {
        present = present.filter((other) => other !== name);
      }
    }
    const row = (present === names ? layout : new Layout(present)).make(values);
    return tests.accepts(present, values) ? { value: row } : parse(row);
  }
}

function hasOthers(row: Row, names: readonly string[]): boolean {
  for (const name in row) {
    if (!names.includes(name)) {
      return true;
    }
  }
  return false;
}

const shortcuts = new WeakMap<object, ZodShortcut | null>();

/** Returns null if the schema has none. The first use is a write, because the getters of a recursive schema may fail earlier. */
export function shortcutOf(schema: object): ZodShortcut | null {
  let shortcut = shortcuts.get(schema);
  if (shortcut === undefined) {
    const tests = fieldTestsOf(schema);
    shortcut = tests === undefined ? null : new ZodShortcut(tests);
    shortcuts.set(schema, shortcut);
  }
  return shortcut;
}
