/*
 * Turns the definition of a Zod 4 schema into tests of values, which take a tenth of the time of parsing. It reads the class names,
 * `_zod.def` and the definitions of checks, as https://zod.dev/packages/core documents them for library authors.
 *
 * A schema gets no tests if any part of it is not listed here. So none that has a function of the user gets them, and nobody can
 * tell whether Zod has run.
 */

/** True only if Zod accepts the value and returns an equal one. False says nothing: Zod itself then decides. */
type Test = (value: unknown) => boolean;

export interface Part {
  readonly _zod?: { readonly def?: Definition; readonly version?: object };
}

/** Which of these exist depends on `type` or `check`. */
interface Definition {
  readonly type: string;
  readonly checks?: readonly Part[];
  readonly shape: Readonly<Record<string, Part>>;
  readonly catchall?: Part;
  readonly innerType: Part;
  readonly element: Part;
  readonly entries: Readonly<Record<string, unknown>>;
  readonly values: readonly unknown[];
  readonly check?: string;
  readonly format: string;
  readonly pattern: RegExp;
  readonly minimum: number;
  readonly maximum: number;
  readonly length: number;
  readonly value: number | bigint;
  readonly inclusive: boolean;
  readonly coerce?: boolean;
}

/** A subclass from another library may parse differently than its definition says. */
const OWN_CLASS =
  /^(\$Zod|Zod|ZodMini)(Object|Array|String|Email|UUID|Number|NumberFormat|BigInt|Boolean|Date|Enum|Literal|Unknown|Any|Optional|Nullable|Default|Check(LessThan|GreaterThan|NumberFormat|MinLength|MaxLength|LengthEquals|Regex))$/;
/** Ends a recursive schema. */
const MAX_DEPTH = 8;
const SURROGATE = /[\ud800-\udfff]/;

/** The tests of an object's fields, in the order of Zod's output. */
export class FieldTests {
  readonly names: readonly string[];
  /** Whether no field is an object or array that Zod would copy. */
  readonly isFlat: boolean;
  /** Whether Zod ignores other fields. */
  readonly ignoresOthers: boolean;
  private readonly tests: readonly Test[];
  private readonly mayLack: readonly boolean[];
  /** The longest string that each field accepts whatever its content, or -1. */
  private readonly freeLengths: readonly number[];

  /** @throws for a part that has no test */
  constructor({ shape, catchall }: Definition, depth: number) {
    this.names = Object.keys(shape);
    need(Reflect.ownKeys(shape).length === this.names.length && !this.names.some((name) => name in Object.prototype));
    const parts = Object.values(shape);
    this.tests = parts.map((part) => testOf(part, depth + 1));
    this.freeLengths = parts.map(freeLengthOf);
    const types = parts.map(typesOf);
    this.mayLack = types.map((chain) => chain[0] === 'optional' && !chain.includes('default'));
    this.isFlat = !types.flat().some((type) => type === 'object' || type === 'array');
    this.ignoresOthers = catchall === undefined;
  }

  /** Whether Zod returns an object with these names and values as it is, and in the same order. */
  accepts(names: readonly string[], values: readonly unknown[]): boolean {
    const { tests, mayLack, freeLengths, names: own } = this;
    let count = 0;
    for (let i = 0; i < own.length; i++) {
      if (count < names.length && names[count] === own[i]) {
        // The commonest fields are tested in place, because the calls would take most of the time.
        const value = values[count++];
        const test = tests[i]!;
        const isCommon =
          typeof value === 'string' ? value.length <= freeLengths[i]! : test === isInteger && isInteger(value);
        if (!isCommon && !test(value)) {
          return false;
        }
      } else if (!mayLack[i]) {
        return false;
      }
    }
    return count === names.length;
  }
}

/** Returns undefined unless the schema is an object of Zod 4 whose parts all have tests. */
export function fieldTestsOf(schema: object): FieldTests | undefined {
  try {
    const def = definitionOf(schema);
    return def.type === 'object' && !def.checks?.length ? new FieldTests(def, 0) : undefined;
  } catch {
    return undefined;
  }
}

function need(isKnown: boolean): void {
  if (!isKnown) {
    throw new TypeError('this part of the schema has no test');
  }
}

/** @throws for a class that is not listed */
export function definitionOf(part: Part): Definition {
  need(OWN_CLASS.test(part.constructor.name));
  return part._zod!.def!;
}

/** Returns the type of a schema, followed by those that it wraps. */
function typesOf(part: Part): string[] {
  const { type, innerType } = definitionOf(part);
  return innerType === undefined ? [type] : [type, ...typesOf(innerType)];
}

/** No test accepts undefined, for which the releases of Zod differ. */
function testOf(part: Part, depth: number): Test {
  const def = definitionOf(part);
  const checks = [...(def.check === undefined ? [] : [def]), ...(def.checks ?? []).map(definitionOf)];
  need(depth <= MAX_DEPTH);
  switch (def.type) {
    case 'string':
      return stringTest(checks);
    case 'number':
      return numberTest(checks);
    case 'bigint': {
      const bounds = checks.map(boundTest);
      return (value) => typeof value === 'bigint' && bounds.every((test) => test(value));
    }
    case 'array': {
      const { least, most } = lengthsOf(checks);
      const test = testOf(def.element, depth + 1);
      return (value) => Array.isArray(value) && value.length >= least && value.length <= most && value.every(test);
    }
    default:
      need(checks.length === 0);
      return uncheckedTest(def, depth);
  }
}

function uncheckedTest(def: Definition, depth: number): Test {
  switch (def.type) {
    case 'boolean':
      return (value) => typeof value === 'boolean';
    case 'date':
      return (value) => value instanceof Date && !Number.isNaN(value.getTime());
    case 'any':
    case 'unknown':
      return (value) => value !== undefined;
    case 'enum':
    case 'literal': {
      const values = new Set(def.type === 'enum' ? Object.values(def.entries) : def.values);
      // A numeric enum of TypeScript also has its names among its entries.
      need(def.type === 'literal' || [...values].every((value) => typeof value === 'string'));
      return (value) => value !== undefined && values.has(value);
    }
    case 'nullable': {
      const test = testOf(def.innerType, depth);
      return (value) => value === null || test(value);
    }
    case 'object': {
      const fields = new FieldTests(def, depth);
      return (value) => isPlain(value) && fields.accepts(Object.keys(value), Object.values(value));
    }
    default:
      need(def.type === 'optional' || def.type === 'default');
      return testOf(def.innerType, depth);
  }
}

function isPlain(value: unknown): value is object {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}

/** Some releases of Zod count code points, and others code units. A string must pass either way. */
function stringTest(checks: readonly Definition[]): Test {
  const { least, most } = lengthsOf(checks.filter(({ check }) => check !== 'string_format'));
  const patterns = checks.filter(({ check }) => check === 'string_format').map(({ pattern }) => pattern);
  need(patterns.every(({ global, sticky }) => !global && !sticky));
  const hasLength: Test = (value) =>
    typeof value === 'string' &&
    value.length <= most &&
    (value.length >= 2 * least || (value.length >= least && !SURROGATE.test(value)));
  return patterns.length === 0
    ? hasLength
    : (value) => hasLength(value) && patterns.every((pattern) => pattern.test(value as string));
}

function freeLengthOf(part: Part): number {
  const { type, check, checks = [] } = definitionOf(part);
  const own = checks.map(definitionOf);
  const isFree = type === 'string' && check === undefined && own.every((each) => each.check === 'max_length');
  return isFree ? Math.min(lengthsOf(own).most, 2 ** 29) : -1;
}

function isInteger(value: unknown): boolean {
  return Number.isSafeInteger(value);
}

function lengthsOf(checks: readonly Definition[]): { readonly least: number; readonly most: number } {
  let [least, most] = [0, Infinity];
  for (const { check, minimum, maximum, length } of checks) {
    need(check === 'min_length' || check === 'max_length' || check === 'length_equals');
    least = Math.max(least, check === 'max_length' ? 0 : check === 'min_length' ? minimum : length);
    most = Math.min(most, check === 'min_length' ? Infinity : check === 'max_length' ? maximum : length);
  }
  return { least, most };
}

function numberTest(checks: readonly Definition[]): Test {
  const bounds = checks.filter(({ check, format }) => check !== 'number_format' || format !== 'safeint').map(boundTest);
  const hasType: Test = bounds.length < checks.length ? isInteger : (value) => Number.isFinite(value);
  return bounds.length === 0 ? hasType : (value) => hasType(value) && bounds.every((test) => test(value as number));
}

function boundTest({ check, value: bound, inclusive }: Definition): (value: number | bigint) => boolean {
  if (check === 'less_than') {
    return inclusive ? (value) => value <= bound : (value) => value < bound;
  }
  need(check === 'greater_than');
  return inclusive ? (value) => value >= bound : (value) => value > bound;
}
