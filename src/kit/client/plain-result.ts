import { kindOf } from '../encoding/mod.ts';

/** Ends the copying of cycles and of huge results. No result within the limit of its length has more objects. */
const MAX_OBJECTS = 65_536;
const MAX_DEPTH = 64;

/**
 * Replaces the class instances in the result of an effect, as SDKs return them, by their data. It leaves those without any, such
 * as a `Response`, for the encoder to refuse.
 */
export function withPlainObjects(result: unknown): unknown {
  let count = 0;
  const convert = (value: unknown, depth: number): unknown => {
    if (typeof value !== 'object' || value === null || depth > MAX_DEPTH || ++count > MAX_OBJECTS) {
      return value;
    }
    const inner = (each: unknown): unknown => convert(each, depth + 1);
    switch (plainKindOf(value)) {
      case 'array':
        return (value as unknown[]).map(inner);
      case 'object':
        return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, inner(each)]));
      case 'map':
        return new Map(Array.from(value as Map<unknown, unknown>, ([key, each]) => [key, inner(each)]));
      case undefined:
        return inner(dataOf(value)) ?? value;
      default:
        return value;
    }
  };
  return convert(result, 0);
}

function plainKindOf(value: object): ReturnType<typeof kindOf> | undefined {
  try {
    return kindOf(value);
  } catch {
    return undefined;
  }
}

function dataOf(instance: object): unknown {
  if (instance instanceof Error) {
    // Its other fields may hold the request with its secrets.
    return { name: instance.name, message: instance.message };
  }
  if ('toJSON' in instance && typeof instance.toJSON === 'function') {
    return instance.toJSON();
  }
  if (Array.isArray(instance)) {
    return [...instance];
  }
  return Object.keys(instance).length > 0 && !(Symbol.iterator in instance) ? { ...instance } : undefined;
}
