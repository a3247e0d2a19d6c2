import { unescaped, valuesOf } from './cells.ts';
import type { Cell } from './column.ts';
import type { Json } from './json-value.ts';

/**
 * Returns the value by which a later run recognizes a cell, or undefined for an empty one. It does not depend on options, because
 * an import that has stopped resumes with more of them, and it stays the same when a spreadsheet saves 1.50 as 1,5.
 */
export function identityOf(cell: Cell): unknown {
  if ('json' in cell) {
    return plainValueOf(cell.json);
  }
  const { text } = cell;
  if (text === 'NULL' || unescaped(text) !== text) {
    return unescaped(text);
  }
  const [value] = [
    ...valuesOf(text.trim(), 'point'),
    ...(text.includes(',') ? valuesOf(text.trim(), 'comma') : []),
    text,
  ];
  return text === '' ? undefined : value;
}

function plainValueOf(json: Json): unknown {
  if (typeof json !== 'object' || json === null) {
    return json;
  }
  if (Array.isArray(json)) {
    return json.map(plainValueOf);
  }
  if (json instanceof Map) {
    return Object.fromEntries(Array.from(json, ([name, each]) => [name, plainValueOf(each)]));
  }
  return 'tagged' in json ? json.tagged : (valuesOf(json.digits, 'point')[0] ?? json.digits);
}
