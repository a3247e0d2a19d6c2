/** Compiling takes about as long as it saves in this number of uses. */
export const USES_BEFORE_COMPILING = 256;

let canCompile = true;

/** Returns what a generated function body returns; undefined if that is impossible, so the caller needs a slower way too. */
export function compiled<Result>(body: string): Result | undefined {
  try {
    return canCompile ? new Function(body)() : undefined;
  } catch (error) {
    // A content security policy forbids it. Any other error is a stack overflow.
    canCompile = !(error instanceof EvalError);
    return undefined;
  }
}
