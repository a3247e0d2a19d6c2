/** The key of a client's function that returns the names of the active version. Wrappers that spread the client keep it. */
export const CALL_NAMES: unique symbol = Symbol.for('aeron-ts.call-names');

export interface WithCallNames {
  [CALL_NAMES]?(): { readonly commands: readonly string[]; readonly queries: readonly string[] } | undefined;
}
