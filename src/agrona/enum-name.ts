/** Returns the name of a value in an `as const` object; for an unknown value, `unknown`. */
export function enumName(values: Readonly<Record<string, number>>, value: number, unknown = `${value}`): string {
  return Object.keys(values).find((name) => values[name] === value) ?? unknown;
}
