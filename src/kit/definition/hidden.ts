/**
 * Returns whether tools have to withhold the value under a key: a field of an object, or a key of a Map, at any depth of the
 * state, an input, an answer or the details of a rejection. The key itself may be shown.
 * @param service a definition made by an earlier release of this package has no `hidden`
 */
export function isHidden(service: { readonly hidden?: readonly string[] }, key: unknown): boolean {
  return typeof key === 'string' && service.hidden?.includes(key) === true;
}
