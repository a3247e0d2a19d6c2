import { compiled, USES_BEFORE_COMPILING } from './compile.ts';

/** Returns undefined if a byte is not ASCII. */
type Reader = (data: Uint8Array, start: number) => string | undefined;

/** A TextDecoder is faster for longer texts. */
const MAX_LENGTH = 48;

const readers: Reader[] = Array.from({ length: MAX_LENGTH + 1 }, (_, length) => firstReader(length));

/** Decodes a text that is short and ASCII; otherwise returns undefined. */
export function asciiAt(data: Uint8Array, start: number, length: number): string | undefined {
  return length > MAX_LENGTH ? undefined : readers[length]!(data, start);
}

function firstReader(length: number): Reader {
  const codes = Array.from({ length }, () => 0);
  let useCount = 0;
  return (data, start) => {
    if (++useCount === USES_BEFORE_COMPILING) {
      readers[length] = unrolledReader(length) ?? readers[length]!;
    }
    let all = 0;
    for (let i = 0; i < length; i++) {
      const code = data[start + i]!;
      codes[i] = code;
      all |= code;
    }
    return all < 0x80 ? String.fromCharCode.apply(undefined, codes) : undefined;
  };
}

/** Passing the codes as arguments takes half the time of passing them in an array. */
function unrolledReader(length: number): Reader | undefined {
  const codes = Array.from({ length }, (_, i) => `code${i}`);
  return compiled(`return (data, start) => {
    ${codes.map((code, i) => `const ${code} = data[start + ${i}];`).join(' ')}
    return (${[0, ...codes].join(' | ')}) < 0x80 ? String.fromCharCode(${codes.join(', ')}) : undefined;
  };`);
}
