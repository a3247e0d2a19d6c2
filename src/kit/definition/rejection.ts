import type { Validator } from './handler.ts';

/**
 * Rejects a command or a query. Throw it in a handler: all changes are rolled back, and the client's call rejects with
 * the same `code` and `details`.
 *
 *     if (balance < amount) throw new Rejection('INSUFFICIENT_FUNDS', { balance });
 *
 * and at the client:
 *
 *     if (Rejection.is<{ balance: bigint }>(error, 'INSUFFICIENT_FUNDS')) console.log(error.details.balance);
 */
export class Rejection<Details = unknown> extends Error {
  readonly code: string;
  /** Plain data that is sent to the client. */
  readonly details: Details;

  constructor(code: string, details?: Details) {
    super(`the service has rejected the call: ${code}`);
    this.name = 'Rejection';
    this.code = code;
    this.details = details as Details;
  }

  /**
   * Returns whether a value is a Rejection, including one from another copy of this package in the same process.
   * @param code if given, the error must have this code, which determines the type of its details
   */
  static is<Details = unknown>(value: unknown, code?: string): value is Rejection<Details> {
    return (
      value instanceof Error && BRAND in value && (code === undefined || (value as { code?: unknown }).code === code)
    );
  }

  /**
   * Like `is`, with the types of a service's declared and built-in rejections, so that a misspelled code does not compile:
   *
   *     if (Rejection.isOf<typeof shop, 'hold'>(error) && error.code === 'TAKEN') console.log(error.details.isPaid);
   *
   * Without a name, it has those of all calls. Declarations are not enforced, so it is also true for an undeclared code.
   */
  static isOf<Defined extends WithCalls, Name extends CallName<Defined> = CallName<Defined>>(
    value: unknown,
  ): value is RejectionOf<Defined, Name> {
    return Rejection.is(value);
  }
}

const BRAND = Symbol.for('aeron-ts.rejection');
Object.defineProperty(Rejection.prototype, BRAND, { value: true });

/** The table, and the fields of its key or index. */
interface IndexDetails {
  readonly table: string;
  readonly fields: readonly string[];
}

/** The details of the rejections that any command or query can have, by code. */
export interface BuiltInRejections {
  DUPLICATE_KEY: IndexDetails;
  INVALID_CURSOR: IndexDetails;
  /** The steps of a path are joined by dots. */
  INVALID_INPUT: ReadonlyArray<{ readonly message: string; readonly path: string }>;
  ROW_NOT_FOUND: IndexDetails;
}

interface WithCalls {
  readonly commands: unknown;
  readonly queries: unknown;
}

type CallName<Defined extends WithCalls> = keyof Defined['commands'] | keyof Defined['queries'];

/**
 * The rejections of a service, or of some of its calls: those in `rejections` of the handlers, and the built-in ones. Comparing
 * `code` selects the type of `details`.
 */
export type RejectionOf<Defined extends WithCalls, Name extends CallName<Defined> = CallName<Defined>> =
  Coded<BuiltInRejections> | DeclaredBy<ValueAt<Defined['commands'], Name> | ValueAt<Defined['queries'], Name>>;

type ValueAt<Handlers, Name> = Handlers[Name & keyof Handlers];

type DeclaredBy<Handler> = Handler extends { readonly rejections: infer Schemas }
  ? Coded<{ [Code in keyof Schemas]: Schemas[Code] extends Validator<infer Details> ? Details : unknown }>
  : never;

type Coded<Details> = {
  [Code in keyof Details & string]: Rejection<Details[Code]> & { readonly code: Code };
}[keyof Details & string];
