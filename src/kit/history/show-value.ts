import { isName, literalOf, OBJECT_KEYS } from './path.ts';
import type { Shown } from './results.ts';
import { containerOf, sizeOf, typeOf, type Values } from './values.ts';

/** The approximate maximum number of characters in the text of a value: in a list, and where it stands alone. */
export const SHORT = 200;
export const LONG = 10_000;

const BRACKETS = {
  array: ['[', ']'],
  object: ['{ ', ' }'],
  map: ['Map { ', ' }'],
  set: ['Set { ', ' }'],
  table: ['Table [', ']'],
} as const;

/** The data of a value may have this many parts for each character that its text may have. */
const PARTS_PER_CHARACTER = 100;
const HIDDEN = '(hidden)';

/** Formats a value. It reads no more of it than fits into the text and the data. */
export function showValue(values: Values, value: unknown, maxLength: number): Shown {
  const size = sizeOf(value);
  const room = { parts: PARTS_PER_CHARACTER * maxLength };
  const data = values.withData ? copyOf(values, value, room) : undefined;
  return {
    type: typeOf(value),
    text: textOf(values, value, maxLength),
    ...(size !== undefined && { size }),
    ...(values.withData && room.parts >= 0 && { data }),
  };
}

/** Copies a value without what is hidden. The copy is incomplete if no room is left. */
function copyOf(values: Values, value: unknown, room: { parts: number }): unknown {
  const type = typeOf(value);
  const size = sizeOf(value);
  room.parts -= size ?? 0;
  if (size === undefined || room.parts < 0) {
    return type === 'hidden'
      ? HIDDEN
      : type === 'date'
        ? new Date(value as Date)
        : type === 'bytes'
          ? (value as Uint8Array).slice()
          : value;
  }
  const entries: Array<readonly [unknown, unknown]> = [];
  for (const key of values.keys(value)) {
    const child = copyOf(values, values.child(value, key), room);
    if (room.parts < 0) {
      break;
    }
    if (key !== OBJECT_KEYS) {
      entries.push([key, child]);
    } else {
      for (const each of child as unknown[]) {
        entries.push(type === 'map' ? (each as [unknown, unknown]) : [each, true]);
      }
    }
  }
  return containerOf(type, entries);
}

function textOf(values: Values, value: unknown, room: number): string {
  const type = typeOf(value);
  switch (type) {
    case 'hidden':
      return HIDDEN;
    case 'string': {
      const length = Math.max(room, 20);
      return (value as string).length > length ? `${literalOf((value as string).slice(0, length))}…` : literalOf(value);
    }
    case 'bytes': {
      const shown = (value as Uint8Array).subarray(0, Math.max(room / 2, 8));
      return `Bytes(${shown.toHex()}${shown.length < (value as Uint8Array).length ? '…' : ''})`;
    }
    case 'array':
    case 'object':
    case 'map':
    case 'set':
    case 'table':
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
  const prefix = type === 'array' || type === 'table' ? '' : `${label}${type === 'map' ? ' => ' : ': '}`;
  return prefix + textOf(values, values.child(container, key), room - prefix.length);
}
