/** Stands for a library that makes ids by chance. */
export function idFor(name: string): string {
  return `${name}-${Math.random()}`;
}
