import { ARRAY, FALSE, FLOAT64, MAP, NEGATIVE, NULL, TEXT, TRUE, UINT } from './format.ts';

/** The JSON of a value that was never decoded. It is the same in the tagged and in the plain form. */
export class JsonText {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** In place of a position: the value is left to `decode`. */
const DECLINED = -1;
/** The maximum length of the JSON, in bytes. */
const CAPACITY = 1 << 20;
/** More than a number needs, or the closing brackets of all levels. */
const RESERVE = 64;
const MAX_DEPTH = 32;
/** Finding a repeated key takes quadratic time. */
const MAX_KEYS = 64;
/** The length of an escape such as `\u001f`. */
const MAX_ESCAPE_LENGTH = 6;

const SPACE = 0x20;
const QUOTE = 0x22;
const DOLLAR = 0x24;
const COMMA = 0x2c;
const MINUS = 0x2d;
const ZERO = 0x30;
const NINE = 0x39;
const COLON = 0x3a;
const OPEN_ARRAY = 0x5b;
const BACKSLASH = 0x5c;
const CLOSE_ARRAY = 0x5d;
const OPEN_OBJECT = 0x7b;
const CLOSE_OBJECT = 0x7d;

/**
 * Converts encoded values to JSON without creating objects, with the same result as `JSON.stringify(decode(data))`. It declines
 * malformed data, whatever the gateway's two forms of JSON write differently (types that JSON lacks, -0, unsafe integers, keys
 * that begin with `$`), keys that may be array indexes, and very large values.
 *
 * Each private method takes the position of an item, and returns its end or `DECLINED`.
 */
export class JsonWriter {
  /** The end of the value that `convert` has converted last. */
  end: number = 0;
  readonly #json: Uint8Array = new Uint8Array(CAPACITY);
  readonly #jsonView: DataView = new DataView(this.#json.buffer);
  readonly #utf8 = new TextDecoder('utf-8', { fatal: true });
  readonly #escapes: readonly string[] = Array.from({ length: BACKSLASH + 1 }, (_, code) =>
    JSON.stringify(String.fromCharCode(code)).slice(1, -1),
  );
  /** The hashes of the keys of each open object. */
  readonly #keyHashes: Int32Array = new Int32Array(MAX_DEPTH * MAX_KEYS);
  #length: number = 0;
  /** The hash of the last text. */
  #hash: number = 0;

  /** Returns undefined if it declines the value that begins at `start`. */
  convert(data: DataView, start: number): JsonText | undefined {
    this.#length = 0;
    try {
      this.end = this.#value(data, start, 0);
      return this.end === DECLINED ? undefined : new JsonText(this.#utf8.decode(this.#json.subarray(0, this.#length)));
    } catch {
      return undefined; // The data ends early, or a text is not UTF-8.
    }
  }

  #value(data: DataView, start: number, depth: number): number {
    const head = data.getUint8(start);
    const major = head & 0xe0;
    if (this.#length > CAPACITY - RESERVE) {
      return DECLINED;
    }
    if (major > MAP) {
      return this.#simple(data, start);
    }
    const size = head & 0x1f;
    const count = size < 24 ? size : longArgument(data, start);
    const next = start + 1 + (size < 24 ? 0 : 1 << (size - 24));
    if (count === DECLINED) {
      return DECLINED;
    }
    switch (major) {
      case TEXT:
        return this.#text(data, next, count);
      case UINT:
        this.#integer(count);
        return next;
      case NEGATIVE:
        this.#json[this.#length++] = MINUS;
        this.#integer(count + 1);
        return count < Number.MAX_SAFE_INTEGER ? next : DECLINED;
      case ARRAY:
        return depth < MAX_DEPTH ? this.#array(data, next, count, depth) : DECLINED;
      case MAP:
        return depth < MAX_DEPTH && count <= MAX_KEYS ? this.#object(data, next, count, depth) : DECLINED;
      default:
        return DECLINED;
    }
  }

  #array(data: DataView, start: number, count: number, depth: number): number {
    let at = start;
    this.#json[this.#length++] = OPEN_ARRAY;
    for (let i = 0; i < count && at !== DECLINED; i++) {
      if (i > 0) {
        this.#json[this.#length++] = COMMA;
      }
      at = this.#value(data, at, depth + 1);
    }
    this.#json[this.#length++] = CLOSE_ARRAY;
    return at;
  }

  #object(data: DataView, start: number, count: number, depth: number): number {
    let at = start;
    this.#json[this.#length++] = OPEN_OBJECT;
    for (let i = 0; i < count && at !== DECLINED; i++) {
      if (i > 0) {
        this.#json[this.#length++] = COMMA;
      }
      at = this.#key(data, at);
      if (at === DECLINED || !this.#isNewKey(depth, i)) {
        return DECLINED;
      }
      this.#json[this.#length++] = COLON;
      at = this.#value(data, at, depth + 1);
    }
    this.#json[this.#length++] = CLOSE_OBJECT;
    return at;
  }

  #key(data: DataView, start: number): number {
    const size = data.getUint8(start) - TEXT;
    if (size < 0 || size > 24) {
      return DECLINED;
    }
    const count = size < 24 ? size : longArgument(data, start);
    const next = start + (size < 24 ? 1 : 2);
    const first = count > 0 ? data.getUint8(next) : 0;
    const isOrdinary = count !== DECLINED && first !== DOLLAR && (first < ZERO || first > NINE);
    return isOrdinary ? this.#text(data, next, count) : DECLINED;
  }

  /** Notes the last text as a key. Different keys with the same hash merely cause a fallback. */
  #isNewKey(depth: number, index: number): boolean {
    const hashes = this.#keyHashes;
    const hash = this.#hash;
    const first = depth * MAX_KEYS;
    for (let i = first; i < first + index; i++) {
      if (hashes[i] === hash) {
        return false;
      }
    }
    hashes[first + index] = hash;
    return true;
  }

  #text(data: DataView, start: number, count: number): number {
    const json = this.#json;
    const view = this.#jsonView;
    let length = this.#length;
    if (length + MAX_ESCAPE_LENGTH * count > CAPACITY - RESERVE) {
      return DECLINED;
    }
    const end = (start + count) | 0;
    let at = start;
    let hash = count | 0;
    json[length++] = QUOTE;
    while (at < end) {
      const word = at + 4 <= end ? data.getInt32(at, true) : 0;
      if (word !== 0 && !needsEscape(word)) {
        view.setInt32(length, word, true);
        hash = (Math.imul(hash, 31) + word) | 0;
        at += 4;
        length += 4;
        continue;
      }
      const byte = data.getUint8(at++);
      if (byte < SPACE || byte === QUOTE || byte === BACKSLASH) {
        length = this.#ascii(length, this.#escapes[byte]!);
      } else {
        json[length++] = byte;
      }
      hash = (Math.imul(hash, 31) + byte) | 0;
    }
    json[length++] = QUOTE;
    this.#length = length;
    // Engines store 30 bits without allocating.
    this.#hash = (hash ^ (hash >>> 30)) & 0x3fff_ffff;
    return end;
  }

  /** @param value a safe integer that is not negative */
  #integer(value: number): void {
    if (value >= 1e9) {
      const high = Math.floor(value / 1e9);
      this.#digits(high | 0, digitCount(high | 0));
      this.#digits((value - high * 1e9) | 0, 9);
    } else {
      this.#digits(value | 0, digitCount(value | 0));
    }
  }

  #digits(value: number, count: number): void {
    const start = this.#length;
    for (let i = start + count - 1, rest = value; i >= start; i--, rest = (rest / 10) | 0) {
      this.#json[i] = ZERO + (rest % 10);
    }
    this.#length = start + count;
  }

  #simple(data: DataView, start: number): number {
    const head = data.getUint8(start);
    if (head === FLOAT64) {
      const number = data.getFloat64(start + 1);
      this.#length = this.#ascii(this.#length, `${number}`);
      return Number.isFinite(number) && !Number.isInteger(number) ? start + 9 : DECLINED;
    }
    this.#length = this.#ascii(this.#length, head === TRUE ? 'true' : head === FALSE ? 'false' : 'null');
    return head === TRUE || head === FALSE || head === NULL ? start + 1 : DECLINED;
  }

  /** Writes at an offset of the JSON, and returns the offset after the text. */
  #ascii(offset: number, text: string): number {
    for (let i = 0; i < text.length; i++) {
      this.#json[offset + i] = text.charCodeAt(i);
    }
    return offset + text.length;
  }
}

/** Reads the number or length that follows the head at `start`. Like `decode`, it accepts only the shortest form. */
function longArgument(data: DataView, start: number): number {
  switch (data.getUint8(start) & 0x1f) {
    case 24:
      return atLeast(24, data.getUint8(start + 1));
    case 25:
      return atLeast(0x100, data.getUint16(start + 1));
    case 26:
      return atLeast(0x1_0000, data.getUint32(start + 1));
    case 27:
      return atLeast(2 ** 32, data.getUint32(start + 1) * 2 ** 32 + data.getUint32(start + 5));
    default:
      return DECLINED;
  }
}

function atLeast(least: number, value: number): number {
  return value >= least && value <= Number.MAX_SAFE_INTEGER ? value : DECLINED;
}

/** Whether one of four bytes is a control character, a quote or a backslash. Subtracting sets the top bit of a smaller byte. */
function needsEscape(word: number): boolean {
  const borrows = (word - 0x2020_2020) | ((word ^ 0x2222_2222) - 0x0101_0101) | ((word ^ 0x5c5c_5c5c) - 0x0101_0101);
  return (borrows & ~word & 0x8080_8080) !== 0;
}

function digitCount(value: number): number {
  let count = 1;
  for (let limit = 10; count < 9 && value >= limit; limit *= 10) {
    count++;
  }
  return count;
}
