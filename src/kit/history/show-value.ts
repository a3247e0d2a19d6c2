import { isName, literalOf, OBJECT_KEYS } from './path.ts';
import type { Shown } from './results.ts';
import { sizeOf, typeOf, type Values } from './values.ts';

/** The approximate maximum number of characters in the text of a value: in a list, and where it stands alone. */
export const SHORT = 200;
export const LONG = 10_000;

const BRACKETS = {
  array: ['[', ']'],
  object: ['{ ', ' }'],
  map: ['Map { ', ' }'],
  set: ['Set { ', ' }'],
} as const;

/** Formats a value. It reads no more of it than fits into the text. */
export function showValue(values: Values, value: unknown, maxLength: number): Shown {
  const size = sizeOf(value);
  return { type: typeOf(value), text: textOf(values, value, maxLength), ...(size !== undefined && { size }) };
}

function textOf(values: Values, value: unknown, room: number): string {
  const type = typeOf(value);
  switch (type) {
    case 'hidden':
      return '(hidden)';
    case 'string': {
      const length = Math.max(room, 20);
      return (value as string).length > length ? `${literalOf((value as string).slice(0, length))}…` : literalOf(value);
    }
    case 'date':
      return `Date(${(value as Date).toJSON() ?? 'invalid'})`;
    case 'bytes': {
      const shown = (value as Uint8Array).subarray(0, Math.max(room / 2, 8));
      const hex = Array.from(shown, (byte) => byte.toString(16).padStart(2, '0')).join('');
      return `Bytes(${hex}${shown.length < (value as Uint8Array).length ? '…' : ''})`;
    }
    case 'array':
    case 'object':
    case 'map':
    case 'set':
      return containerText(values, value, type, room);
    default:
      return Object.is(value, -0) ? '-0' : literalOf(value);
  }
}

function containerText(values: Values, container: unknown, type: keyof typeof BRACKETS, room: number): string {
  const [open, close] = BRACKETS[type];
  const parts: string[] = [];
  let left = room - open.length - close.length;
  for (const key of values.keys(container)) {
    if (left <= 0) {
      parts.push('…');
      break;
    }
    const part = entryText(values, container, type, key, left);
    parts.push(part);
    left -= part.length + 2;
  }
  return parts.length === 0 ? open.trimEnd() + close.trimStart() : open + parts.join(', ') + close;
}

function entryText(
  values: Values,
  container: unknown,
  type: keyof typeof BRACKETS,
  key: unknown,
  room: number,
): string {
  if (key === OBJECT_KEYS) {
    return `...${textOf(values, values.child(container, key), room)}`;
  }
  if (type === 'set') {
    return textOf(values, key, room);
  }
  const label = type === 'object' && isName(key) && key.length <= room ? key : textOf(values, key, room);
  const prefix = type === 'array' ? '' : `${label}${type === 'map' ? ' => ' : ': '}`;
  return prefix + textOf(values, values.child(container, key), room - prefix.length);
}
