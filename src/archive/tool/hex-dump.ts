const BYTES_PER_ROW = 16;
const DIGITS = '0123456789abcdef';
const RULE = `+--------+${'-'.repeat(49)}+${'-'.repeat(16)}+`;
const HEAD = [`         +${'-'.repeat(49)}+`, '         |  0  1  2  3  4  5  6  7  8  9  a  b  c  d  e  f |', RULE];

/** Formats bytes in rows of 16, in hexadecimal and as text. Upstream: `PrintBufferUtil.prettyHexDump`. */
export function formatHexDump(bytes: Uint8Array, offset: number, length: number): string {
  if (length === 0) {
    return '';
  }
  const rows: string[] = [];
  for (let at = 0; at < length; at += BYTES_PER_ROW) {
    const row = bytes.subarray(offset + at, offset + Math.min(length, at + BYTES_PER_ROW));
    let hex = '';
    let text = '';
    for (const byte of row) {
      hex += ` ${DIGITS[byte >> 4]}${DIGITS[byte & 15]}`;
      text += printable(byte);
    }
    rows.push(`|${at.toString(16).padStart(8, '0')}|${hex.padEnd(48)} |${text.padEnd(BYTES_PER_ROW)}|`);
  }
  return [...HEAD, ...rows, RULE].join('\n');
}

function printable(byte: number): string {
  return byte > 0x1f && byte < 0x7f ? String.fromCharCode(byte) : '.';
}
