import { transform } from 'sucrase';

/**
 * Turns a TypeScript module into a script that uses `require` and `exports`, with the same lines.
 * @throws SyntaxError with the place in `loc`
 */
export function stripTypes(source: string): string {
  return transform(source, { transforms: ['typescript', 'imports'], disableESTransforms: true }).code;
}
