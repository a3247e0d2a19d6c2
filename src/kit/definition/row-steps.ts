import { AeronError } from '../../platform/mod.ts';

const ROWS = Symbol.for('aeron-ts.row-step');

/** A step of `migrate` that converts tables row by row: a function for each, by its field. */
export type RowStep = Readonly<Record<string, (row: never) => unknown>>;

/** Turns each such step into a function, which is what the type of a service promises. Other values stay as they are. */
export function withRowSteps<Steps extends object>(migrate: Steps): Steps {
  const entries = Object.entries(migrate);
  return entries.some(([, step]) => isRowStep(step))
    ? (Object.fromEntries(entries.map(([from, step]) => [from, isRowStep(step) ? wrapped(step) : step])) as Steps)
    : migrate;
}

/** Returns undefined unless `withRowSteps` has made the function. */
export function rowStepOf(step: unknown): RowStep | undefined {
  return (step as { [ROWS]?: RowStep } | undefined)?.[ROWS];
}

function isRowStep(step: unknown): step is RowStep {
  return Object.prototype.toString.call(step) === '[object Object]';
}

function wrapped(rows: RowStep): () => never {
  const step = (): never => {
    throw new AeronError(
      'INVALID_DEFINITION',
      'this step converts rows, which needs a member or a simulation of aeron-ts 0.7.0 or later',
    );
  };
  // Definitions are compared by the source of their functions.
  const source = `{${Object.entries(rows).map(([field, convert]) => `${JSON.stringify(field)}:${convert}`)}}`;
  return Object.assign(step, { [ROWS]: rows, toString: () => source });
}
