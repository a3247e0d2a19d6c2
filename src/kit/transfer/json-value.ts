/** JSON as it is written. `JSON.parse` would round numbers, and drop all but the last of equal keys. */
export type Json = string | boolean | null | JsonNumber | { readonly tagged: unknown } | Json[] | Map<string, Json>;

interface JsonNumber {
  readonly digits: string;
}
